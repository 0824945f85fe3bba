/** The explorer's style sheet, in the lab's colours and type. It is text, so that the node needs no files. */
export const pageStyle = `
:root {
  color-scheme: light dark;
  --paper: light-dark(#fcfcfa, #131517);
  --sheet: light-dark(#f4f4f0, #1a1d20);
  --ink: light-dark(#16181b, #eeeeec);
  --ink-2: light-dark(#474c53, #b9bdc2);
  --ink-3: light-dark(#686e76, #8f959c);
  --rule: light-dark(#e2e2dc, #2b2f33);
  --line: light-dark(#aeb2b6, #565b61);
  --chain: light-dark(#2a63c6, #82adff);
  --competing: light-dark(#0a7d76, #3ec5b6);
  --fault: light-dark(#b2500b, #f4a052);
  --focus: light-dark(#1a5fe0, #8ab4ff);
  --margin: max(28px, 50vw - 620px);
  --target: 32px;
  background: var(--paper);
  color: var(--ink);
  font: 400 0.8125rem/1.54 system-ui, -apple-system, "Segoe UI", Roboto, Arial, sans-serif;
  font-variant-numeric: tabular-nums;
}
* { box-sizing: border-box; margin: 0; padding: 0 }
:focus-visible { outline: 2px solid var(--focus); outline-offset: 3px }
a { color: inherit; text-decoration-color: var(--line); text-underline-offset: 3px }
a:hover { text-decoration-color: currentColor }
h2 { font: inherit; font-weight: 600; margin-bottom: 8px }
ol { list-style: none }
code, .mono { font: 0.92rem ui-monospace, "SF Mono", Menlo, Consolas, monospace }
.quiet, th, dt, ::placeholder { color: var(--ink-3); font-weight: 400 }
.unseen { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }
button, input { font: inherit; color: inherit; background: none; accent-color: var(--ink) }
button, [type=search] { min-height: var(--target); padding: 0 12px; border: 1px solid var(--line); border-radius: 6px }
button { font-weight: 550; cursor: pointer }
button:hover { border-color: var(--ink) }

header, main > * { padding-inline: var(--margin) }
header, .actions {
  display: flex; flex-wrap: wrap; align-items: center; gap: 8px;
  padding-block: 10px; border-bottom: 1px solid var(--rule);
}
header p { flex: 1; color: var(--ink-2) }
header form { display: flex; gap: 8px; width: 360px }
header input { flex: 1; min-width: 0 }
.word { margin-right: 20px; font-size: 1.15rem; font-weight: 650; line-height: var(--target); text-decoration: none }
.actions > button:first-of-type { background: var(--ink); border-color: var(--ink); color: var(--paper) }
.actions label { display: flex; align-items: center; gap: 8px; min-height: var(--target); margin-left: auto }
#actions { display: contents }
#problem:not(:empty) {
  position: sticky; top: 0; z-index: 3; padding-block: 16px;
  background: var(--paper); color: var(--fault); font-weight: 600;
}
#moment { padding-block: 24px; font-size: 1.54rem; line-height: 1.35; letter-spacing: -0.014em; outline: 0 }
#moment, dd, td:first-child { overflow-wrap: anywhere }
#moment h1 { font: inherit; font-weight: 600 }
#moment p { color: var(--ink-2) }
#settings { margin-top: 16px; color: var(--ink-2) }
#settings label { display: inline-block; line-height: var(--target) }
#settings input {
  appearance: textfield; width: 2em; height: 24px; border: 0; border-bottom: 1px dashed var(--ink-3);
  color: var(--ink); font-weight: 600; text-align: center;
}
::-webkit-inner-spin-button { display: none }
#settings input:invalid { border-bottom: 2px solid var(--fault) }
#body { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 32px 48px; padding-block: 24px 48px }
.sheet { padding: 16px 24px; background: var(--sheet); align-self: start }
.sheet:first-child { grid-column: 1 / -1 }
dl { display: grid; grid-template-columns: auto 1fr; gap: 8px 24px; align-items: baseline }
table { width: 100%; border-collapse: collapse }
th, td { height: var(--target); border-bottom: 1px solid var(--rule); text-align: left }
:is(th, td):not(:first-child) { padding-left: 12px; text-align: right; white-space: nowrap }
td a, .pager a { display: inline-flex; align-items: center; min-height: var(--target) }
.pager { display: flex; align-items: center; gap: 24px }

.ladder { margin-bottom: 8px }
.ladder li { display: grid; grid-template-columns: 8.5em 1fr 8em; align-items: center; min-height: 26px }
.ladder li > :last-child { text-align: right }
.ladder [aria-current=step] { font-weight: 650 }
.bar { height: 10px; border: 1px solid var(--chain); border-radius: 3px; background: var(--chain) }
.ahead { color: var(--ink-3) }
.ahead .bar { border: 1px dashed var(--ink-3); background: none }

/* A block's ::before is the link to its parent. */
.tree { --gap: 20px; display: grid; gap: var(--gap) }
.tree li { --stroke: 1px solid var(--ink-3); position: relative }
.tree li:not(.height, .first)::before { content: ""; position: absolute; box-sizing: border-box }
.tree a {
  position: relative; z-index: 1; display: grid; place-content: center; height: 100%; min-height: 44px;
  border: var(--stroke); border-radius: 3px; background: var(--paper); color: var(--ink-2);
  text-align: center; text-decoration: none;
}
.tree small { font-size: 0.88rem; line-height: 1.3; white-space: nowrap }
.tree .active { --stroke: 3px solid var(--chain) }
.tree .active a { background: var(--chain); color: var(--paper) }
.tree .competing { --stroke: 2px solid var(--competing) }
.tree .competing a { background: color-mix(in srgb, var(--competing) 16%, var(--paper)); color: var(--ink) }
.tree .invalid { --stroke: 2px dashed var(--fault) }
.tree .announced { --stroke: 1px dashed var(--ink-3) }
.tree [aria-current=true] { box-shadow: 0 0 0 2px var(--paper), 0 0 0 4px var(--ink); outline-offset: 6px }
.height { color: var(--ink-3) }

@media (width >= 960px) {
  .tree { grid-template: 8px auto minmax(44px, auto) / repeat(var(--steps), minmax(0, 1fr)) }
  .tree li { grid-area: calc(var(--lane, -1) + 2) / calc(var(--step) + 1); text-align: center }
  .tree li::before { right: 100%; bottom: calc(50% - 1px); width: var(--gap); border-bottom: var(--stroke) }
  .tree .turn::before {
    width: calc(var(--gap) / 2); height: calc(var(--turn) * (100% + var(--gap)));
    border-left: var(--stroke); border-bottom-left-radius: 8px;
  }
}

@media (width < 960px) {
  :root { --margin: 16px; --target: 44px }
  header form { width: 100% }
  input { font-size: 16px }
  .actions { display: grid; grid-template-columns: 1fr 1fr }
  .actions button { padding: 0 4px }
  .actions label { margin: 0 }
  #body { grid-template-columns: minmax(0, 1fr) }
  .sheet { padding: 16px }
  .tree { --gap: 14px; grid-template-columns: max-content repeat(3, minmax(0, 120px)) }
  .tree li { grid-area: calc(var(--age) + 1) / calc(var(--lane, -1) + 2) }
  .tree li::before { top: 100%; right: calc(50% - 1px); height: var(--gap); border-right: var(--stroke) }
  .tree .turn::before {
    height: calc(var(--gap) / 2); width: calc(var(--turn) * (100% + var(--gap)));
    border-bottom: var(--stroke); border-bottom-right-radius: 6px;
  }
  .height { align-self: center }
}
`
