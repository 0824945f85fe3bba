import { computed } from '@preact/signals'
import type { RecordedMark } from '@quorate/lab-recorder'
import type { Micros } from '@quorate/protocol-api'
import { useMemo } from 'preact/hooks'
import type { Player } from '../../state/player.ts'
import { faultEdges, indexAt } from '../../ui/recording-at.ts'
import type { DiagramLayout } from './diagram-layout.ts'

interface Label {
  readonly atMicros: Micros
  readonly y: number
  readonly text: string
  readonly kind: RecordedMark['kind'] | 'fault' | 'violation' | 'step'
  /** The step that it leads to, if it is one. */
  readonly step: number | undefined
}

const lineHeight = 16
/** The mean width of a character in a wide, bold font. Measuring thousands of labels would slow every jump. */
const characterWidth = 7.7

/** The event labels beside the diagram. Clicking one selects its step. */
export function MarkLabels({
  player,
  layout,
  top,
  height,
}: {
  readonly player: Player
  readonly layout: DiagramLayout
  readonly top: number
  readonly height: number
}) {
  const labels = useMemo(() => labelsOf(layout), [layout])
  const latest = useMemo(
    () => computed(() => labels[indexAt(labels, player.shownMicros.value)]?.atMicros ?? -1),
    [labels, player],
  ).value
  const first = labels.findIndex(({ y }) => y > top)
  // Keys count from the first label shown in this window, so a jump to another window reuses the buttons.
  const origin = useMemo(() => first, [labels])
  if (layout.labelX >= layout.width) return null
  return (
    <>
      {labels
        .filter(({ y }) => y > top && y < top + height)
        .map(({ atMicros, y, text, kind, step }, index) => (
          <button
            key={first + index - origin}
            type="button"
            class={`mark-label of-${kind}${atMicros > latest ? ' later' : ''}${step === player.shownStep.value ? ' chosen' : ''}`}
            style={{ top: `${y}px`, left: `${layout.labelX}px` }}
            onClick={() => (step === undefined ? player.goTo(atMicros) : player.choose(step))}
          >
            {text}
          </button>
        ))}
    </>
  )
}

const weights: { readonly [kind in Label['kind']]: number } = {
  violation: 5,
  elected: 4,
  decided: 4,
  fault: 3,
  stands: 2,
  block: 2,
  committed: 1,
  client: 0,
  step: -1,
}

/** In a run as short as this, every step gets a label. */
const fewSteps = 80

/** If two labels would overlap, the more important one is kept. */
function labelsOf({ recording, broken, yOf, width, labelX }: DiagramLayout): readonly Label[] {
  // A protocol without a presentation has hardly any marks to label.
  const labelsAll = recording.steps.length <= fewSteps || recording.fields !== undefined
  const steps = (labelsAll ? recording.steps : broken).map((step) => ({
    atMicros: step.atMicros,
    text: step.title,
    kind: broken.includes(step) ? ('violation' as const) : ('step' as const),
    step: recording.steps.indexOf(step),
  }))
  const faults = faultEdges(recording.faults, recording.toMicros).map((edge) => ({
    ...edge,
    kind: 'fault' as const,
    step: undefined,
  }))
  const all = [...recording.marks, ...faults, ...steps].sort(
    (one, other) => one.atMicros - other.atMicros,
  )
  const columns = Math.max(1, Math.floor((width - labelX) / characterWidth))
  const kept: Label[] = []
  for (const label of all) {
    const y = yOf(label.atMicros)
    const latest = kept.at(-1)
    if (latest && y - latest.y < lineHeight * lineCount(latest.text, columns)) {
      if (weights[latest.kind] >= weights[label.kind]) continue
      kept.pop()
    }
    kept.push({ ...label, y })
  }
  return kept
}

/** How many lines a text takes if it wraps at spaces, and inside a word only if the word is longer than a line. */
function lineCount(text: string, columns: number): number {
  let lines = 0
  let free = 0
  for (const { length } of text.split(' ')) {
    if (length < free) free -= length + 1
    else {
      const added = Math.ceil(length / columns)
      lines += added
      free = added * columns - length
    }
  }
  return lines
}
