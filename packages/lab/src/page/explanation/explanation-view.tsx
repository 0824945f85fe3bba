import type { Explanation } from '@quorate/reports/explanation/explanation'
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Player } from '../../state/player.ts'
import { useRoving } from '../../ui/use-roving.ts'
import { explanationElement, styledRootOf } from './explanation-element.ts'

const visibleButtons = '[role=button]:not(.causes:not(:has(details[open])) .folded *)'

/** Draws an explanation. Pressing one of its steps moves the cursor there. */
export function ExplanationView({
  player,
  explanation,
}: {
  readonly player: Player
  readonly explanation: Explanation
}) {
  const host = useRef<HTMLDivElement>(null)
  const drawn = useMemo(() => ({ current: explanationElement(explanation) }), [explanation])
  // If the step that Tab stops at is folded away, the next render chooses another.
  const [, setUnfolded] = useState(false)
  useLayoutEffect(() => {
    const { current: element } = drawn
    const goToRow = ({ target }: Event) => {
      const row = (target as Element).closest<HTMLElement>('[data-step]')
      if (row) goToStep(player, explanation, Number(row.dataset.step))
      return row !== null
    }
    element.onclick = (event) => void goToRow(event)
    element.onkeydown = (event) => {
      if (event.key !== 'Enter' && event.key !== ' ') return
      // Otherwise Space would also start the playback.
      event.stopPropagation()
      if (goToRow(event)) event.preventDefault()
    }
    const details = element.querySelector('details')
    if (details) details.ontoggle = () => setUnfolded(details.open)
    const parent = host.current as HTMLElement
    const root = parent.shadowRoot ?? styledRootOf(parent)
    root.replaceChildren(element)
  }, [player, explanation, drawn])
  useRoving(drawn, visibleButtons)
  const event = player.recording.value.steps[player.shownStep.value]?.event
  useLayoutEffect(() => {
    for (const words of drawn.current.querySelectorAll('[role=button]'))
      words.ariaCurrent = words.parentElement?.dataset.step === String(event) ? 'step' : null
  }, [drawn, event])
  return <div class="explanation-view" ref={host} />
}

/** A step outside the current window is found by its time. */
function goToStep(player: Player, { steps, events, faults }: Explanation, number: number): void {
  const atMicros =
    player.recording.peek().steps.find(({ event }) => event === number)?.atMicros ??
    steps.find((step) => step.number === number)?.timeMicros ??
    [...events, ...faults].find(({ step }) => step === number)?.timeMicros
  if (atMicros !== undefined) player.goTo(atMicros, number)
}
