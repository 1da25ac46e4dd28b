// Every page of the exporter includes this script, but is complete without it. The script
// - updates a status page in place, and turns it grey once it is too old,
// - keeps the reader's place, and the sections expanded or collapsed, when the page updates or reloads,
// - lets the reader copy each command of a runbook,
// - breaks no name at its hyphen,
// - adds the reader's local time to each time of day.
"use strict";
(() => {
  const INTERVAL_MS = 2000;
  const HIDDEN_INTERVAL_MS = 15000; // The tab of a hidden page still shows its title and icon.
  const MAX_INTERVAL_MS = 30000;
  const INTERVAL_PER_CPU_TIME = 150; // With compression, a page then takes less than 1 % of a core.
  const MISSED_UPDATES = 5;
  const TICK_MS = 250;

  /**
   * Whether the reader has expanded or collapsed a section, by its key.
   * @type {Map<string, boolean>}
   */
  let choices = new Map();
  try {
    choices = new Map(JSON.parse(sessionStorage.getItem(location.pathname) ?? "[]"));
  } catch {
    // Without storage, a reload forgets the choices.
  }

  /**
   * Identifies a section by its report, and by its id or else its card.
   * @param {Element} section
   */
  const keyOf = (section) => {
    const report = section.parentElement?.closest("details[id^=r]");
    if (section.id) return `${report?.id}/${section.id}`;
    const cards = [...(report ?? section.ownerDocument).querySelectorAll(".card")];
    return `${report?.id}/${cards.findIndex((card) => card.contains(section))}`;
  };

  /**
   * Records a click on a section, before the browser toggles it.
   * @param {MouseEvent} event
   */
  const recordChoice = (event) => {
    const section = event.target instanceof Element ? event.target.closest("summary")?.closest("details") : null;
    if (!section) return;
    choices.set(keyOf(section), !section.open);
    try {
      sessionStorage.setItem(location.pathname, JSON.stringify([...choices]));
    } catch {
      // The choice lasts until the page reloads.
    }
  };

  /** Expands the sections around the target of a link. */
  const reveal = () => {
    for (let at = document.getElementById(location.hash.slice(1)); at; at = at.parentElement)
      if (at instanceof HTMLDetailsElement) at.open = true;
  };

  const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
  // The forms of ClockText(), and those with an ISO date. Texts come as plain data, also from other exporters.
  const UTC_TIME = new RegExp(
    `\\b(?:(\\d{4}-\\d\\d-\\d\\d) |(\\d\\d?) (${MONTHS.join("|")}) (?:(\\d{4}) )?)?(\\d\\d:\\d\\d(?::\\d\\d)?) UTC\\b`, "g");

  /** @param {number | string} number */
  const twoDigits = (number) => String(number).padStart(2, "0");

  /**
   * What a time omits of its date is that of the page.
   * @param {RegExpMatchArray} match
   * @param {Date} now
   */
  const dateOf = ([, isoDate, day, month, year, clock], now) => {
    const namedDate = day && `${year ?? now.getUTCFullYear()}-${twoDigits(MONTHS.indexOf(month) + 1)}-${twoDigits(day)}`;
    return new Date(`${isoDate ?? namedDate ?? now.toISOString().slice(0, 10)}T${clock}Z`);
  };

  /**
   * Has the date unless it is today both in UTC and for the reader.
   * @param {Date} date
   * @param {Date} now
   * @param {boolean} hasSeconds
   */
  const localText = (date, now, hasSeconds) => {
    const isToday = date.toDateString() === now.toDateString() && date.getUTCDate() === now.getUTCDate();
    const day = isToday ? "" : `${date.getDate()} ${MONTHS[date.getMonth()]} `;
    const clock = [date.getHours(), date.getMinutes(), ...(hasSeconds ? [date.getSeconds()] : [])];
    return `${day}${clock.map(twoDigits).join(":")} local`;
  };

  /**
   * Returns the matches in the texts of a page, but not in its commands. The last is first, so a text can be split at each.
   * @param {Document} page
   * @param {RegExp} pattern
   */
  const matchesIn = (page, pattern) => {
    const walker = page.createTreeWalker(page.body, NodeFilter.SHOW_TEXT);
    const found = [];
    for (let text = walker.nextNode(); text instanceof Text; text = walker.nextNode())
      if (!text.parentElement?.closest("code,script,svg"))
        for (const match of text.data.matchAll(pattern)) found.push({ text, match, begin: match.index ?? 0 });
    return found.reverse();
  };

  /**
   * Only adds text, so nothing from outside can become markup.
   * @param {Document} page
   * @param {Date} now
   */
  const addLocalTimes = (page, now) => {
    for (const { text, match, begin } of matchesIn(page, UTC_TIME)) {
      const date = dateOf(match, now);
      if (!date.getTimezoneOffset()) continue; // The reader's time is UTC, or the text is no valid time.
      const local = page.createElement("small");
      local.className = "local";
      // A time in a text may be the limit of a restore, so it keeps its seconds.
      const element = text.parentElement?.closest("time");
      local.textContent = `(${localText(date, now, !element && /:\d\d:/.test(match[0]))})`;
      text.splitText(begin + match[0].length);
      (element ?? text).after(" ", local);
    }
  };

  /**
   * A browser breaks a line after a hyphen, but not after a slash. Names need the opposite. It would also break
   * a long name beside the heading of its row.
   * @param {Document} page
   */
  const keepNamesWhole = (page) => {
    for (const { text, match, begin } of matchesIn(page, /[^\s/]+\/*/g)) {
      if (!/\w-\w|\/$|.{16}/.test(match[0])) continue;
      const name = text.splitText(begin);
      name.splitText(match[0].length);
      const whole = page.createElement("span");
      whole.className = "whole";
      name.replaceWith(whole);
      whole.append(name);
    }
  };

  /**
   * Applies the reader's choices and time zone to a page from the exporter.
   * @param {Document} page
   * @param {Set<string>} expanded The keys of the sections that are expanded now, and stay so.
   */
  const prepare = (page, expanded) => {
    // Inner sections come first, because an expanded one may have moved into a collapsed one.
    for (const section of [...page.querySelectorAll("details")].reverse()) {
      const key = keyOf(section);
      const isWanted = choices.get(key) ?? (section.open || section.querySelector("details[open]") !== null);
      section.open = expanded.has(key) || isWanted;
    }
    const now = page.querySelector("header time")?.getAttribute("datetime");
    if (!now) return; // It is a runbook.
    addLocalTimes(page, new Date(now));
    keepNamesWhole(page);
    page.body.normalize();
  };

  /**
   * Recognises a node in the next version of the page, even if others were inserted before it.
   * @param {Node} node
   */
  const identityOf = (node) => {
    if (!(node instanceof Element)) return node.nodeName;
    const heading = ":scope>:is(h1,h2,h3,h4,th),li:scope>b,li:scope>div>time";
    const label = node.matches("dt") ? node : node.matches("dd") ? node.previousElementSibling : node.querySelector(heading);
    return `${node.nodeName} ${node.id || node.getAttribute("href") || label?.textContent}`;
  };

  /**
   * Replaces only the words that differ, so that a selection of the others stays.
   * @param {Text} shown
   * @param {string} text
   */
  const updateText = (shown, text) => {
    const old = shown.data;
    const shorter = Math.min(old.length, text.length);
    let head = 0;
    while (head < shorter && old[head] === text[head]) ++head;
    let tail = 0;
    while (head + tail < shorter && old[old.length - 1 - tail] === text[text.length - 1 - tail]) ++tail;
    shown.replaceData(head, old.length - head - tail, text.slice(head, text.length - tail));
  };

  /**
   * Makes `shown` equal to `next`, and keeps as many of its nodes as possible.
   * @param {Node} shown
   * @param {Node} next
   */
  const updateNode = (shown, next) => {
    if (shown.isEqualNode(next)) return;
    if (shown instanceof Text) updateText(shown, next.nodeValue ?? "");
    if (!(shown instanceof Element && next instanceof Element)) return;
    for (const name of shown.getAttributeNames()) if (!next.hasAttribute(name)) shown.removeAttribute(name);
    for (const { name, value } of next.attributes) if (shown.getAttribute(name) !== value) shown.setAttribute(name, value);

    /** @type {Map<string, ChildNode[]>} */
    const spare = new Map();
    for (const child of shown.childNodes) {
      const identity = identityOf(child);
      if (!spare.get(identity)?.push(child)) spare.set(identity, [child]);
    }
    const pairs = [...next.childNodes].map((child) => ({ child, kept: spare.get(identityOf(child))?.shift() }));
    for (const child of [...spare.values()].flat()) child.remove();
    // Moving an element would drop its focus and selection, so the blanks between the elements move instead.
    let position = shown.firstChild;
    for (const { child, kept } of pairs) {
      while (kept instanceof Element && position instanceof Text) {
        const blank = position;
        position = position.nextSibling;
        blank.remove();
      }
      if (kept) updateNode(kept, child);
      if (kept && kept === position) position = position.nextSibling;
      else shown.insertBefore(kept ?? child, position);
    }
  };

  /**
   * Returns the keys of the sections around an element, from the inside out.
   * @param {Element | null | undefined} element
   * @returns {string[]}
   */
  const keysAround = (element) => {
    const section = element?.closest("details");
    return section ? [keyOf(section), ...keysAround(section.parentElement)] : [];
  };

  /** @param {string | undefined} key */
  const sectionOf = (key) => [...document.querySelectorAll("details")].find((section) => keyOf(section) === key);

  /** Returns a function that restores the focus, and the position of the section that is being read. */
  const notePlace = () => {
    const focused = document.activeElement;
    const keysOfFocus = keysAround(focused);
    /** @param {Element} section */
    const isVisible = (section) => {
      const { top, bottom } = section.getBoundingClientRect();
      return bottom > 0 && top < innerHeight;
    };
    const opened = [...document.querySelectorAll("details[open]")].filter((section) => choices.get(keyOf(section)));
    // At the top of the page, a new headline matters more.
    const read = scrollY > 0 ? [focused?.closest("details"), ...opened].find((one) => one && isVisible(one)) : null;
    const [key, top] = read ? [keyOf(read), read.getBoundingClientRect().top] : [undefined, 0];
    return () => {
      const successor = focused?.isConnected ? focused : keysOfFocus.map(sectionOf).find(Boolean)?.querySelector("summary");
      if (successor instanceof HTMLElement && successor !== document.activeElement) successor.focus({ preventScroll: true });
      const section = sectionOf(key);
      const wanted = section ? scrollY + section.getBoundingClientRect().top - top : 0;
      // A page that has become shorter could not scroll that far.
      document.body.style.minHeight = section ? `${Math.floor(wanted + innerHeight)}px` : "";
      if (section && Math.abs(wanted - scrollY) >= 1) scrollTo(scrollX, wanted);
    };
  };

  /** @param {Document} next */
  const show = (next) => {
    const restorePlace = notePlace();
    prepare(next, new Set([...document.querySelectorAll("details[open]")].map(keyOf)));
    for (const part of ["header", "main", "footer"]) {
      const [shown, wanted] = [document.querySelector(part), next.querySelector(part)];
      if (shown && wanted) updateNode(shown, wanted);
    }
    restorePlace();
  };

  /** @param {number} milliseconds */
  const inWords = (milliseconds) => {
    const seconds = Math.floor(milliseconds / 1000);
    if (seconds < 120) return `${seconds} s`;
    const minutes = Math.floor(seconds / 60);
    return minutes < 120 ? `${minutes} min` : `${Math.floor(minutes / 60)} h`;
  };

  /** Returns a function for the milliseconds since now. One clock may be set back, and the other stops in standby. */
  const stopwatch = () => {
    const [wall, steady] = [Date.now(), performance.now()];
    return () => Math.max(Date.now() - wall, performance.now() - steady);
  };

  /** @param {Document} page */
  const headlineOf = (page) => ({
    title: page.title,
    icon: page.querySelector("link[rel=icon]")?.getAttribute("href") ?? "",
    time: page.querySelector("header time")?.getAttribute("datetime"),
  });

  /**
   * Whether this page has the style and the script of `next`. A browser's extensions may have added their own.
   * @param {Document} next
   */
  const hasCodeOf = (next) =>
    ["style", "#age~script"].every((kind) =>
      [...document.querySelectorAll(kind)].some((own) => own.textContent === next.querySelector(kind)?.textContent));

  /**
   * Keeps a status page up to date, or else says that it is not.
   * @param {HTMLElement} notice
   * @param {HTMLLinkElement} icon
   */
  const keepLive = (notice, icon) => {
    const isPaused = "paused" in notice.dataset;
    let headline = headlineOf(document);
    let age = stopwatch();
    let sinceRequest = age;
    let isRequesting = false;
    let isExpired = false;
    let visibleInterval = INTERVAL_MS;
    const interval = () => Math.max(visibleInterval, document.hidden && !isPaused ? HIDDEN_INTERVAL_MS : 0);

    const showAge = () => {
      // Only an update ends this state, and not the longer interval of a hidden tab.
      if (age() > MISSED_UPDATES * interval()) isExpired = true;
      const state = `This page is ${inWords(age())} old.`;
      const text = isPaused ? `Paused. ${state}` : isExpired ? `No update has arrived. ${state}` : "";
      const title = isExpired ? `Out of date (${inWords(age())}): ${headline.title}` : headline.title;
      const image = (isExpired && icon.dataset.expired) || headline.icon;
      document.documentElement.classList.toggle("expired", isExpired);
      if (notice.textContent !== text) notice.textContent = text;
      if (document.title !== title) document.title = title;
      if (icon.getAttribute("href") !== image) icon.href = image;
    };

    const update = async () => {
      // Unlike a relative URL, this one has no user and password, which fetch() would reject.
      const url = location.origin + location.pathname + location.search;
      const abort = new AbortController();
      setTimeout(() => abort.abort(), MISSED_UPDATES * interval());
      const response = await fetch(url, { cache: "no-store", signal: abort.signal });
      const next = new DOMParser().parseFromString(await response.text(), "text/html");
      // A proxy may respond with an error, a login form, or a copy from its cache.
      const isNews = response.ok && next.getElementById("age") && headlineOf(next).time !== headline.time;
      if (!isNews) return;
      if (!hasCodeOf(next)) return location.reload(); // The exporter was upgraded.
      headline = headlineOf(next);
      show(next);
      age = sinceRequest;
      isExpired = false;
      const cpuTime = Number(response.headers.get("Server-Timing")?.match(/cpu;dur=([\d.]+)/)?.[1] ?? 0);
      visibleInterval = Math.min(Math.max(INTERVAL_MS, INTERVAL_PER_CPU_TIME * cpuTime), MAX_INTERVAL_MS);
    };

    const tick = () => {
      showAge();
      if (isPaused || isRequesting || sinceRequest() < interval()) return;
      isRequesting = true;
      sinceRequest = stopwatch();
      update()
        .catch(() => {}) // The age of the page shows the failure.
        .finally(() => {
          isRequesting = false;
          showAge();
        });
    };
    setInterval(tick, TICK_MS);
    document.addEventListener("visibilitychange", tick);
    showAge();
    document.documentElement.classList.add("scripted");
  };

  /**
   * Adds a button that copies a command of a runbook. Its label is no text, so a selection does not include it.
   * @param {Element} command
   */
  const offerCopy = (command) => {
    const box = command.closest("pre") ?? document.createElement("span");
    if (!box.isConnected) {
      command.replaceWith(box);
      box.append(command);
    }
    box.classList.add("command");
    const button = box.appendChild(document.createElement("button"));
    button.setAttribute("aria-label", "Copy");
    /** @param {ClipboardEvent} event */
    const supplyText = (event) => {
      event.clipboardData?.setData("text/plain", command.textContent ?? "");
      event.preventDefault();
    };
    button.addEventListener("click", () => {
      // Over plain HTTP, there is no navigator.clipboard. If this fails too, the reader can copy the selection.
      getSelection()?.selectAllChildren(command);
      document.addEventListener("copy", supplyText);
      const isCopied = document.execCommand("copy");
      document.removeEventListener("copy", supplyText);
      for (const other of document.querySelectorAll(".command button")) other.setAttribute("aria-label", "Copy");
      button.setAttribute("aria-label", isCopied ? "Copied" : "Failed");
    });
  };
  // Within a sentence, a single word is the name of a key or a file, unless it is a command of Redis or follows "run".
  for (const code of document.querySelectorAll(".runbook :not(.names *, a) > code:not(.language-text)")) {
    const followsRun = /\brun\s$/i.test(code.previousSibling?.textContent ?? "");
    if (code.closest("pre") || followsRun || / |^[A-Z]+$/.test(code.textContent ?? "")) offerCopy(code);
  }

  prepare(document, new Set());
  reveal();
  document.addEventListener("click", recordChoice);
  window.addEventListener("hashchange", reveal);
  const notice = document.getElementById("age");
  const icon = document.querySelector("link[rel=icon]");
  if (notice && icon instanceof HTMLLinkElement) keepLive(notice, icon);
})();
