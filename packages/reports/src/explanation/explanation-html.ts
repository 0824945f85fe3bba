import { pluralize, timeText } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import type { DescribedStep } from '../diagram/described-steps.ts'
import { type Content, type Html, html } from '../diagram/html.ts'
import type { Lane } from '../diagram/message-diagram.ts'
import { keyEntries, type SymbolKind } from '../diagram/symbol-key.ts'
import { boxGlyphs } from '../diagram/text-glyphs.ts'
import type { ExplainedEvent, ExplainedOperation, Explanation } from './explanation.ts'
import { headings, intervalText, noFaultsText, operationText, whenText } from './sections.ts'

/** The style of `explanationHtml`. It takes its colours from the page's variables. */
export const explanationStyle = `
.explanation{--wrong:light-dark(#c11a2b,#ff7a7a);--wrong-sheet:light-dark(#fdeeee,#371a1c);--lane:22px;container-type:inline-size;overflow-wrap:anywhere}
.explanation h2{font-size:15px;line-height:22px;margin:24px 0 8px}
.explanation ol,.explanation ul{list-style:none;margin:0;padding:0}
.explanation .when{flex:none;color:var(--ink-3);white-space:nowrap;font-variant-numeric:tabular-nums}
.explanation .when>span{display:inline-block;text-align:right;min-width:3.5ch;margin-right:8px}
.explanation .when>.time{min-width:7.5ch}
.explanation .listed li{display:flex;padding:2px 0;white-space:pre-wrap}.explanation .faults li>:last-child{color:var(--fault)}
.explanation .bars li{display:grid;grid-template-columns:10ch repeat(var(--positions),minmax(0,1fr));padding:5px 0;border-top:1px solid var(--rule);align-items:center}
.explanation .bar{min-height:14px;border:1px solid var(--ink-3);background:var(--sheet)}
.explanation .bar.open{border-style:dashed;border-right:0}
.explanation .bars .words{grid-column:var(--from)/-1;padding-top:2px}.explanation .bars small{margin-left:8px;color:var(--ink-3);font-size:inherit;white-space:nowrap}
.explanation .wrong .bar{border:2px solid var(--wrong);background:var(--wrong-sheet)}.explanation .wrong .words{color:var(--wrong);font-weight:650}.explanation .wrong small{font-weight:400}
.explanation .step{display:flex;align-items:stretch}.explanation .step>.when,.explanation .step>.words{padding:3px 0}
.explanation .step>.words{flex:1;min-width:0;padding-left:10px}.explanation .effects{color:var(--ink-2)}
.explanation .note{display:block}.explanation .note.fault,.explanation .note.network{color:var(--fault)}.explanation .note.violation{color:var(--wrong)}
.explanation .lanes{flex:none;position:relative;width:calc(var(--lanes)*var(--lane))}
.explanation .lanes>*{position:absolute;left:calc((var(--at) + .5)*var(--lane));box-sizing:border-box}
.explanation .lanes .line{top:0;bottom:0;border-left:1px solid var(--ink-3);opacity:.5}.explanation .lanes .line.down{border-left-style:dotted;opacity:.35}
.explanation .lanes .arrow{top:13px;width:calc(var(--span)*var(--lane));border-top:1.5px solid var(--ink)}
.explanation .arrow.copy{border-top-style:dashed}
.explanation .arrow::after{content:"";position:absolute;top:-5px;right:0;border:4px solid transparent;border-right:0;border-left:7px solid var(--ink)}
.explanation .arrow.left::after{right:auto;left:0;transform:scaleX(-1)}
.explanation .arrow::before{content:"";position:absolute;top:-3px;left:-2px;width:5px;height:5px;border-radius:50%;background:var(--ink)}.explanation .arrow.left::before{left:auto;right:-3px}
.explanation .lanes .arrow.lost{border-top:1.5px dotted var(--fault)}.explanation .arrow.lost::after{content:"×";border:0;top:-12px;color:var(--fault);font-weight:700}
.explanation .lanes .mark{top:3px;transform:translateX(-50%);line-height:21px}
.explanation .mark.lie,.explanation .mark.crash,.explanation .mark.restart{color:var(--fault);font-weight:700}
.explanation .lanes .mark.violation{top:5px;width:17px;height:17px;border:2px solid var(--wrong);border-radius:50%}
.explanation .head .lanes{height:calc(var(--longest)*.85ch + 14px)}.explanation .head .when{visibility:hidden}
.explanation .head .lanes>*{bottom:0;white-space:nowrap;transform-origin:0 100%;transform:translateX(6px) rotate(-55deg);font-size:12px;line-height:14px;color:var(--ink-2)}
.explanation .step .when>.highlight{min-width:1.2ch;margin:0;color:var(--wrong);font-weight:700}.explanation .violatingStep{background:var(--wrong-sheet)}
.explanation .key{display:flex;flex-wrap:wrap;gap:0 16px;margin-top:8px;color:var(--ink-2)}
.explanation summary{cursor:pointer;color:var(--ink-2);width:fit-content}
.explanation .causes:not(:has(details[open])) .folded{display:none}.explanation .folded .words{color:var(--ink-3)}.explanation .folded .arrow{opacity:.45}
.explanation pre{margin:0;padding:8px 12px;background:var(--sheet);white-space:pre-wrap;font:12px/18px ui-monospace,SFMono-Regular,Menlo,Consolas,monospace}
@container(max-width:560px){.explanation>*{--lane:14px}.explanation .bars .words{grid-column:2/-1}.explanation .step .time{display:none}.explanation .step .when>span{margin-right:4px}}
`

/** With more lanes than this, the words would have no room on a phone. */
const maxLanes = 12

const markSymbols: { readonly [kind in DescribedStep['marks'][number]['kind']]?: string } = {
  timeout: '◇',
  command: '▼',
  durable: '▪',
  mined: '■',
  lie: '≠',
  crash: '✕',
  restart: '○',
  violation: '',
}

/**
 * Draws the parts of an explanation that follow its summary, as markup without scripts. An element that stands for
 * a step has that step's number in `data-step`.
 */
export function explanationHtml(explanation: Explanation): string {
  const { operations, events, states, faults, steps, waits, finalStates, remarks } = explanation
  const section = (heading: string, isShown: boolean, content: () => Content) =>
    isShown && html`<h2>${heading}</h2>${content()}`
  const list = (heading: string, texts: readonly string[]) =>
    section(heading, texts.length > 0, () => listOf(texts.map((text) => ({ text }))))
  const { command } = explanation
  return html`<div class="explanation">${[
    section(headings.operations, operations.length > 0, () => bars(operations)),
    section(headings.events, events.length > 0, () => listOf(events)),
    list(headings.states, states),
    section(headings.faults, true, () =>
      faults.length === 0
        ? listOf([{ text: noFaultsText(explanation) }])
        : listOf(faults, 'faults'),
    ),
    list(headings.drawnStates, explanation.drawnStates ?? []),
    section(headings.steps, steps.length > 0, () => causes(explanation)),
    list(headings.waits, waits),
    list(headings.finalStates, finalStates),
    list(headings.remarks, remarks),
    section(headings.command, command !== undefined, () => html`<pre>${command}</pre>`),
  ]}</div>`.markup
}

function stepAttribute(step: number | undefined): Content {
  return step !== undefined && html` data-step="${step}"`
}

function listOf(events: readonly ExplainedEvent[], kind = ''): Html {
  const columns = [0, 1].filter((column) => events.some((event) => whenText(event)[column] !== ''))
  const when = (event: ExplainedEvent) =>
    columns.length > 0 &&
    html`<span class="when">${columns.map((column) => html`<span class="${column === 1 && 'time'}">${whenText(event)[column]}</span>`)}</span>`
  return html`<ul class="listed ${kind}">${events.map(
    (event) => html`<li${stepAttribute(event.step)}>${when(event)}<span>${event.text}</span></li>`,
  )}</ul>`
}

/** A bar for each operation, from its call to its return. The bar of an unknown outcome never ends. */
function bars(operations: readonly ExplainedOperation[]): Html {
  const positions = 1 + maxOf(operations.map((one) => one.return ?? one.call))
  const rows = operations.map((operation) => {
    const { client, call, return: end, isWrong } = operation
    // The words begin below the bar, unless they would have no room there.
    const wordsFrom = 2 + Math.min(call, Math.floor(0.6 * positions))
    const columns = `${call + 2}/${(end ?? positions) + 2}`
    return html`<li class="${isWrong ? 'wrong' : ''}"><span>${client}</span><span class="bar ${end === undefined ? 'open' : ''}" style="grid-column:${columns}"></span><span class="words" style="--from:${wordsFrom}">${isWrong && '× '}${operationText(operation)} <small>${intervalText(operation)}</small></span></li>`
  })
  return html`<ol class="bars" style="--positions:${positions}">${rows}</ol>`
}

/** The steps beside their lanes. One switch shows the folded steps between them. */
function causes({ lanes, steps, omittedSteps }: Explanation): Html {
  const drawn = lanes.length <= maxLanes ? lanes : []
  const hasTime = steps.some(({ timeMicros }) => timeMicros !== undefined)
  const row = (
    when: Pick<DescribedStep, 'timeMicros' | 'highlight'> & { number?: number },
    picture: Content,
    words: Content,
  ) =>
    html`<span class="when"><span class="highlight">${when.highlight && boxGlyphs.highlights[when.highlight]}</span><span>${when.number}</span>${hasTime && html`<span class="time">${timeText(when.timeMicros)}</span>`}</span><span class="lanes" aria-hidden="true">${picture}</span><span class="words">${words}</span>`
  const rows = steps.map(
    (step) =>
      html`<div class="step ${step.isFolded ? 'folded' : step.highlight}"${stepAttribute(step.number)}>${row(step, pictureOf(drawn, step), wordsOf(step))}</div>`,
  )
  const { length: folded } = steps.filter(({ isFolded }) => isFolded)
  const omitted =
    omittedSteps > 0 && html`<p>Not listed even here: ${pluralize(omittedSteps, 'step')}.</p>`
  const toggle =
    folded > 0 &&
    html`<details><summary>Show ${omittedSteps > 0 && `${folded} of `}${pluralize(folded + omittedSteps, 'folded step')}</summary>${omitted}</details>`
  const names = drawn.map(({ name }, lane) => html`<span style="--at:${lane}">${name}</span>`)
  const longest = maxOf(
    drawn.map(({ name }) => name.length),
    0,
  )
  return html`<div class="causes" style="--lanes:${drawn.length};--longest:${longest}">${toggle}${drawn.length > 0 && html`<div class="step head">${row({}, names, '')}</div>`}${rows}${keyOf(drawn, steps)}</div>`
}

/** Explains the characters among the steps. The arrows are drawn as lines, and need no key. */
function keyOf(lanes: readonly Lane[], steps: readonly DescribedStep[]): Content {
  const used = new Map<SymbolKind, string | undefined>()
  for (const step of steps) {
    const { highlight, effects, arrows } = step
    if (highlight) used.set(highlight, boxGlyphs.highlights[highlight])
    if (effects !== '') used.set('effects', '⇒')
    if (lanes.length === 0) continue
    if (arrows.some(({ fromLane, toLane }) => fromLane === toLane))
      used.set('toItself', boxGlyphs.toItself)
    // A violation is drawn as a ring around its lane.
    for (const { kind } of drawnMarks(step)) used.set(kind, markSymbols[kind] || '◯')
  }
  const entries = keyEntries((kind) => (used.has(kind) ? [used.get(kind)] : []))
  return html`<ul class="key">${entries.map(({ forms, meaning }) => html`<li>${forms} ${meaning}</li>`)}</ul>`
}

/** A mark would hide the head of an arrow that reaches its lane. */
function drawnMarks({ arrows, marks }: DescribedStep): DescribedStep['marks'] {
  const isReached = (lane: number) =>
    arrows.some(({ fromLane, toLane }) => lane === toLane && lane !== fromLane)
  return marks.filter(
    ({ lane, kind }) =>
      markSymbols[kind] !== undefined && (kind === 'violation' || !isReached(lane)),
  )
}

function wordsOf({ event, effects, notes }: DescribedStep): Content {
  return [
    event,
    effects !== '' && html` <span class="effects">⇒ ${effects}</span>`,
    notes.map(({ kind, text }) => html`<span class="note ${kind}">${text}</span>`),
  ]
}

function pictureOf(lanes: readonly Lane[], step: DescribedStep): Content {
  if (lanes.length === 0) return false
  const { arrows, down } = step
  return [
    lanes.map(
      (_, lane) => html`<i class="line ${down.includes(lane) && 'down'}" style="--at:${lane}"></i>`,
    ),
    arrows.map(({ fromLane, toLane, fate, copy }) => {
      if (fromLane === toLane) return html`<span class="mark" style="--at:${toLane}">↺</span>`
      const classes = `${toLane < fromLane ? 'left' : ''} ${fate === 'lost' ? 'lost' : ''} ${copy ? 'copy' : ''}`
      return html`<i class="arrow ${classes}" style="--at:${Math.min(fromLane, toLane)};--span:${Math.abs(toLane - fromLane)}"></i>`
    }),
    drawnMarks(step).map(
      ({ lane, kind }) =>
        html`<span class="mark ${kind}" style="--at:${lane}">${markSymbols[kind]}</span>`,
    ),
  ]
}
