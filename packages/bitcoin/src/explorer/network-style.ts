import { pageStyle } from './page-style.ts'

/** The style sheet of a private network's node. */
export const networkStyle: string = `${pageStyle}
b, .home { color: var(--ink); font-weight: 600 }
button { flex: none }
progress { display: block; width: 100%; height: 24px; accent-color: var(--chain) }
bdi {
  display: inline-block; max-width: min(36vw, 16em); overflow: hidden;
  text-overflow: ellipsis; white-space: nowrap; vertical-align: bottom;
}
a > bdi, a > .party, a > .party > bdi { text-decoration: inherit }
.party .mono, #moment .mono { font-size: 0.88em; line-height: 1; white-space: nowrap }
.you {
  display: inline-block; padding: 0 0.6em; border-radius: 1em;
  background: var(--ink); color: var(--paper); font-weight: 650;
}
.fault { color: var(--fault); font-weight: 600 }
.note { margin-top: 10px }
dd small { display: block; color: var(--ink-2); font: inherit }
#pay button, [aria-pressed=true] { background: var(--ink); border-color: var(--ink); color: var(--paper) }

.actions { display: flex; gap: 0 24px; padding-block: 4px; color: var(--ink-2) }
.actions button { padding: 0 12px; color: var(--ink) }
.home { line-height: var(--target) }
/* A node that does not answer is not known to mine or to have peers. */
.silent #actions > :not(button) { visibility: hidden }
/* A silent node may have been deleted, and coins that are paid to its address would be lost. */
.silent #wallet .if-answering, body:not(.silent) #wallet .if-silent { display: none }
main:not(:has(.ladder)) #settings { display: none }
#moment p { font-size: 1.15rem; line-height: 1.5; letter-spacing: 0 }
#moment small { display: block; margin-top: 4px; font-size: 1rem }

.alert, .notice {
  margin-top: 16px; padding: 12px 16px; border-left: 4px solid var(--accent, var(--fault));
  background: var(--sheet); overflow-wrap: anywhere;
}
.alert { background: color-mix(in srgb, var(--accent, var(--fault)) 12%, var(--paper)) }
.alert strong { display: block; font-size: 1.23rem; font-weight: 600 }
#race { --accent: var(--competing) }
.alert, .control, .payment { display: flex; flex-wrap: wrap; align-items: center; justify-content: space-between; gap: 8px 16px }
.alert p { flex: 1 20em }
.control { margin-top: 12px; padding-top: 12px; border-top: 1px solid var(--rule); color: var(--ink-2) }
.control [role=group] { display: flex; gap: 4px }
.control button:not([aria-pressed=true]) { color: var(--ink) }
.payment { row-gap: 0 }
td:has(br) { padding-block: 6px }
.payment > span > a { display: inline; padding-block: 6px; font-weight: 600 }
.payment > :is(span, button) { margin-block: 6px }

#wallet { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 20px 48px; padding-bottom: 4px }
#wallet h2 { margin-bottom: 0 }
#wallet .quiet { display: block; margin-bottom: 4px }
.fields { display: flex; align-items: end; gap: 8px }
.fields > :first-child { flex: 1; min-width: 0 }
.fields label { width: 6.5em }
.fields button { min-width: 5.5em }
.fields input, #address { width: 100%; min-height: var(--target); padding: 0 10px; border-radius: 6px }
.fields input { border: 1px solid var(--line) }
#address { align-content: center; background: var(--sheet); overflow-wrap: anywhere; user-select: all }
#receipt { min-height: 1lh; margin-top: 4px; overflow-wrap: anywhere }

.tree a { grid-template-columns: minmax(0, 1fr); justify-items: center; min-height: 60px; line-height: 1.3 }
.tree .party { display: contents }
.tree bdi { max-width: 94%; font-weight: 600 }
.tree small { font-size: 0.82rem }
.tree .active .you { background: var(--paper); color: var(--ink) }
.tree .collapsed a { border-style: dotted; background: var(--paper); color: var(--ink-2) }

@media (width >= 960px) {
  /* A payee who has scrolled down must see the alert too. Several alerts would cover too much. */
  #undone:has(> :only-child) { position: sticky; top: 0; z-index: 2 }
  :root { scroll-padding-top: 100px }
  .tree { --gap: 14px; grid-template-rows: 8px auto }
  #body > .sheet:nth-child(4) { grid-row: span 2 }
}

@media (width < 960px) {
  .actions { justify-content: space-between; column-gap: 8px }
  #actions { display: flex; flex-wrap: wrap; align-items: center; gap: 4px 16px; order: 1; width: 100%; padding-bottom: 8px }
  #wallet { grid-template-columns: minmax(0, 1fr) }
  #pay .fields { flex-wrap: wrap }
  #pay label { flex: 1 }
  #pay label:first-child { flex-basis: 100% }
  .tree { --gap: 10px }
  .tree a { min-height: 52px }
  dl { column-gap: 12px }
}
`
