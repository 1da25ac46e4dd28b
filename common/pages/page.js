// Every page of the exporter includes this script, but is complete without it. The script
// - keeps sections expanded or collapsed when the page reloads,
// - adds the reader's local time to each time of day.
"use strict";
(() => {
  /** Identifies a section by its id, or else by its card. @param {HTMLElement} section */
  const keyOf = (section) => {
    const around = section.parentElement.closest("details[id],main");
    const cards = [...around.querySelectorAll(".card")];
    return location.pathname + "#" + (section.id || around.id + "/" + cards.indexOf(section.closest(".card")));
  };
  /** @type {Storage | undefined} */
  let storage;
  try {
    storage = window.sessionStorage;
  } catch {
    // Without storage, the sections keep their default state.
  }
  for (const section of document.querySelectorAll("details")) {
    const was = storage && storage.getItem(keyOf(section));
    if (was) section.open = was === "open";
    // The handler runs before the click toggles the section.
    section.firstElementChild.addEventListener("click", () => {
      if (storage) storage.setItem(keyOf(section), section.open ? "closed" : "open");
    });
  }

  /** Expands the sections around the target of a link. */
  const reveal = () => {
    for (let at = document.getElementById(location.hash.slice(1)); at; at = at.parentElement)
      if (at.tagName === "DETAILS") at.open = true;
  };
  window.addEventListener("hashchange", reveal);
  reveal();

  for (const time of document.querySelectorAll("time")) {
    const date = new Date(time.dateTime);
    if (date.getTimezoneOffset() === 0) continue;
    const local = document.createElement("small");
    const clock = date.toLocaleTimeString([], { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });
    local.textContent = "\u00a0(" + clock + " local)";
    time.after(local);
  }
})();
