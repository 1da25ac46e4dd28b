#include "common/pages/html.h"

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "common/sha256.h"

namespace {

constexpr char kStyle[] =
    ":root{color-scheme:light dark;--bg:#fff;--text:#1c2126;--dim:#57616c;--line:#d8dde3;--good:#1a7f37;"
    "--bad:#b3261e;--warn:#b87900;--warnbg:#fff3d1;--downbg:#a8201a;--unkbg:#46525e}\n"
    "@media(prefers-color-scheme:dark){:root{--bg:#111417;--text:#dde2e7;--dim:#9aa4af;--line:#2f363d;"
    "--good:#5fc47a;--bad:#ff8f85;--warn:#d99a2b;--warnbg:#2e240f;--downbg:#8a1c17;--unkbg:#3a4550}}\n"
    "*{box-sizing:border-box}\n"
    "body{margin:0 auto;max-width:64rem;padding:.5rem 1rem 2rem;background:var(--bg);color:var(--text);"
    "font:1rem/1.45 system-ui,sans-serif;font-variant-numeric:tabular-nums;overflow-wrap:break-word}\n"
    "header,footer{display:flex;line-height:1.9;flex-wrap:wrap;align-items:baseline;gap:0 1rem;color:var(--dim);"
    "font-size:.875rem}\n"
    "header b{margin-right:auto}\n"
    "#age{position:sticky;top:0;z-index:1;padding:.4rem 1rem;background:var(--unkbg);color:#fff;font-weight:600}\n"
    ".scripted #age:empty{display:none}\n"
    ".expired main{filter:grayscale(1);opacity:.75}\n"
    // Without the script, a page whose reload hangs expires by an animation.
    "html:not(.scripted) #age{position:fixed;inset:0 0 auto;visibility:hidden;animation:appear 0s 30s forwards}\n"
    "html:not(.scripted) #age::before{content:\"This page is out of date. Reload it.\"}\n"
    "html:not(.scripted) #age~main{animation:expire 0s 30s forwards}\n"
    "@keyframes appear{to{visibility:visible}}\n"
    "@keyframes expire{to{filter:grayscale(1);opacity:.75}}\n"
    "footer{margin-top:1.5rem}\n"
    "a{color:inherit;text-underline-offset:.15em}\n"
    "h1,h2,p,ul,dl,dd{margin:0;padding:0}\n"
    "h1{font-size:1.75rem;line-height:1.2}\n"
    "h2{font-size:1.125rem;line-height:1.3}\n"
    "section{margin-top:1.5rem}\n"
    ".card{margin-top:.5rem;padding:.5rem 1rem .6rem;border-left:.4rem solid var(--good)}\n"
    ":not(.card)+.card{margin-top:1.5rem}\n"
    ".warn{border-color:var(--warn);background:var(--warnbg)}\n"
    ".down,.unknown{border-color:var(--downbg);background:var(--downbg);color:#fff;--dim:#ffd5d1}\n"
    ".unknown{border-color:var(--unkbg);background:var(--unkbg);--dim:#d3dae1}\n"
    ".lead{margin-top:.15rem;font-size:1.125rem}\n"
    ".go{display:inline-block;margin:.6rem 0 .2rem;padding:.35rem .8rem;border:1px solid;"
    "border-radius:.3rem;font-weight:600;text-decoration:none}\n"
    "dl,li{display:grid;grid-template-columns:fit-content(15rem) minmax(0,1fr);gap:.2rem 1rem}\n"
    "dl{margin-top:.4rem}\n"
    "dt,small,thead th{color:var(--dim)}\n"
    "small,thead th{font-size:.875rem;font-weight:400}\n"
    "small{display:inline-block;max-width:100%}\n"
    "time,.local{white-space:nowrap}\n"
    ".whole{display:inline-block;max-width:100%;text-decoration:inherit}\n"
    "table{width:100%;margin-top:.3rem;border-collapse:collapse}\n"
    // A word breaks only if it is wider than the widest cell.
    "td,th{padding:.3rem 1rem .3rem 0;border-bottom:1px solid var(--line);text-align:left;"
    "vertical-align:top;min-width:5rem;max-width:20rem}\n"
    "th:first-child{width:15rem}\n"
    ".bad{color:var(--bad);font-weight:600}\n"
    "#exporter td.bad{font-weight:400}\n"
    "ul{margin-top:.3rem}\n"
    "li{grid-template-columns:14rem minmax(0,1fr);padding:.3rem 0;border-bottom:1px solid var(--line)}\n"
    ".events p{grid-column:2}\n"
    ".events p+p{padding-left:.6rem;border-left:2px solid var(--line)}\n"
    ".day li{grid-template-columns:14rem 1fr 14rem;align-items:center;padding:.1rem 0;border:0}\n"
    ".day p{display:flex;justify-content:space-between;grid-column:2}\n"
    "svg{width:100%;height:1rem;fill:var(--good)}\n"
    ".out{fill:var(--bad)}\n"
    ".off{stroke:var(--dim);stroke-dasharray:1 5}\n"
    ".restore svg{display:block;height:20px;overflow:visible}\n"
    ".restore p{display:flex;justify-content:space-between}\n"
    ".restore line{stroke:var(--line)}\n"
    ".restore .hole{fill:var(--bg);stroke:var(--bad);stroke-width:2}\n"
    ".restore .unverified{fill:var(--bg);stroke:var(--dim);stroke-dasharray:2 2}\n"
    ".restore circle.verified{fill:var(--text);stroke:var(--bg)}\n"
    "@media(max-width:44em){.restore li{display:block}}\n"
    "summary{cursor:pointer;padding:.3rem 0}\n"
    ".map,.boxes{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(24rem,100%),1fr));gap:.6rem;align-items:"
    "start}\n"
    ".map{gap:1rem 1.5rem;margin-top:.4rem}\n"
    ".map h3,.map h4{margin:0;font-size:1rem}\n"
    ".map h3+.loss{margin-bottom:.4rem}\n"
    ".map article{padding:.4rem .7rem;border:1px solid var(--dim);border-radius:.3rem}\n"
    ".map .hit{border:3px dashed var(--bad)}\n"
    ".map p{display:grid;grid-template-columns:1rem 5fr 4fr 3fr;gap:0 .4rem}\n"
    ".map p>*{max-width:12rem}\n"
    ".map .affected{margin:0 -.3rem;padding:.1rem .3rem;background:var(--bad);color:var(--bg);font-weight:600}\n"
    ".map .silent,.gap{color:var(--dim)}\n"
    ".map h3.affected{margin:0;padding:.1rem .4rem}\n"
    ".map>:has(>.affected) article{border-color:var(--bad)}\n"
    ".gap{margin-top:.6rem}\n"
    ".loss{display:grid;grid-template-columns:max-content 1fr;gap:.4rem}\n"
    ".loss small,#forecasts td small{display:inline-block}\n"
    "#forecasts th:first-child{width:11rem}\n"
    "#forecasts td:nth-child(2){width:20rem}\n"
    // On a phone, a row wraps between its words, and the affected machines come first.
    "@media(max-width:32rem){.map p{display:flex;flex-wrap:wrap;gap:0 .5rem;font-size:.85rem}\n"
    ".map p>:last-child{margin-left:auto}\n"
    ".map .hit,.map>:has(.hit,.affected){order:-1}}\n"
    ".map article .loss{margin-top:.3rem;padding-top:.3rem;border-top:1px solid var(--line)}\n"
    ".boxes>details{grid-column:1/-1}\n"
    ".boxes>details article{margin-top:.6rem}\n"
    "@media(min-width:44em){body:not(.text) li a{white-space:nowrap}\n"
    "#exporter td:nth-child(2),#exporter th:last-child{white-space:nowrap}}\n"
    // A finger needs a larger target.
    "@media(pointer:coarse),(max-width:44em){header a,footer a,summary,.go{min-height:44px;padding-block:.6rem}}\n"
    "@media(max-width:44em){\n"
    "header>b,header>span{flex-basis:100%;line-height:1.45}\n"
    "h1{font-size:1.5rem}\n"
    "dl{display:block}\n"
    "dt{float:left;margin-right:.4em}\n"
    "dt::after{content:\":\"}\n"
    "dd{margin-bottom:.3rem}\n"
    "thead{display:none}\n"
    // Each cell has the whole width, so that names and addresses stay in one piece.
    "table,tbody{display:block}\n"
    "tr,li{display:block;padding:.35rem 0;border-bottom:1px solid var(--line)}\n"
    "td,th{display:block;max-width:none;padding:0;border:0}\n"
    "th:first-child,#forecasts th:first-child,#forecasts td:nth-child(2){width:auto}\n"
    ".events div{font-weight:600}\n"
    ".events a{display:inline-block;padding:.2rem 0}\n"
    "td:empty{display:none}\n"
    "td[data-k]::before{content:attr(data-k) \": \";color:var(--dim);font-weight:400}\n"
    ".day li{display:flex;flex-wrap:wrap;justify-content:space-between;gap:0 .8rem}\n"
    ".day b{max-width:100%}\n"
    ".day svg,.day p{order:1;flex-basis:100%}\n"
    "}\n"
    ".text{max-width:48rem}\n"
    ".text h1{margin-top:1rem}\n"
    ".text h2{margin-top:1.5rem}\n"
    ".text p,.text pre{margin:.5rem 0}\n"
    ".text ul,.text ol{margin:.5rem 0;padding-left:1.4rem}\n"
    ".text li{display:list-item;padding:.15rem 0;border:0}\n"
    ".text:has(.names){max-width:64rem}\n"
    ".text .names{padding:0}\n"
    ".names li{display:grid;grid-template-columns:19rem 1fr;gap:0 1rem;padding:.3rem 0;border-bottom:1px solid "
    "var(--line)}\n"
    ".names p{margin:0}\n"
    ".text thead{display:table-header-group}\n"
    ".text tr{display:table-row}\n"
    ".text td,.text th{display:table-cell;min-width:0;padding:.3rem .8rem .3rem 0;border-bottom:1px solid "
    "var(--line)}\n"
    ".text th:first-child{width:auto}\n"
    "@media(min-width:44.01em){.runbook td{overflow-wrap:normal}}\n"
    "code{padding:.1em .3em;border-radius:.2rem;background:color-mix(in srgb,var(--dim) "
    "16%,transparent);font-size:.9em}\n"
    // A long command wraps, so that it is fully visible and can be copied without line breaks.
    "pre{padding:.6rem .8rem;border-radius:.3rem;background:color-mix(in srgb,var(--dim) "
    "16%,transparent);white-space:pre-wrap}\n"
    "pre code{padding:0;background:none}\n"
    // Each command is a box, with a bar where it begins and the button from page.js at its side.
    ".runbook pre,.command{border-left:.2rem solid var(--dim)}\n"
    ".runbook pre{overflow-wrap:anywhere}\n"
    ".command{display:inline-flex;align-items:baseline;gap:.3rem;max-width:calc(100% - .5em);margin:.1rem 0;"
    "border-radius:.3rem;background:color-mix(in srgb,var(--dim) 16%,transparent)}\n"
    "pre.command{display:flex;max-width:none}\n"
    ".command code{flex:auto;min-width:0;background:none;overflow-wrap:break-word}\n"
    ".command button{flex:none;min-width:3.4rem;min-height:1.75rem;padding:0;border:1px solid var(--line);"
    "border-radius:.3rem;background:var(--bg);color:var(--text);font:.75rem system-ui,sans-serif;cursor:pointer}\n"
    ".command button::before{content:attr(aria-label)}\n"
    "@media(max-width:44em){.text h1{font-size:1.25rem}.names li{display:block}\n"
    // On a phone, each cell has a line of its own, which begins with the heading of its column.
    ".runbook td code{display:inline-block;max-width:100%;overflow:auto;overflow-wrap:normal;vertical-align:bottom}\n"
    ".runbook table,.runbook tbody{display:block}\n"
    ".runbook thead{display:none}.runbook tr{display:block}.runbook td{display:block;padding:0;border:0}}\n";

// Returns the hash by which a Content-Security-Policy allows inline content.
std::string DigestOf(std::string_view text) {
  const auto digest = Sha256(text);
  return "'sha256-" + absl::Base64Escape({reinterpret_cast<const char*>(digest.data()), digest.size()}) + "'";
}

}  // namespace

std::string EscapeHtml(std::string_view text) {
  return absl::StrReplaceAll(std::string(text),
                             {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}, {"'", "&#39;"}});
}

std::string PageHead(std::string_view title, std::string_view more) {
  return "<!doctype html>\n<html lang=en><head><meta charset=utf-8>\n"
         "<meta name=viewport content=\"width=device-width,initial-scale=1\">\n" +
         std::string(more) + "<title>" + EscapeHtml(title) + "</title>\n<style>" + kStyle + "</style></head>";
}

std::string PageEnd() { return "<script>" + std::string(kPageScript) + "</script></body></html>\n"; }

const std::string& PageHeaders() {
  static const auto* headers =
      new std::string("Content-Security-Policy: default-src 'none'; style-src " + DigestOf(kStyle) + "; script-src " +
                      DigestOf(kPageScript) +
                      "; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors "
                      "'none'\r\nReferrer-Policy: same-origin\r\nCache-Control: no-store\r\n");
  return *headers;
}
