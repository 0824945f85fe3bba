import type { RecordedVerdict, Recording } from '@quorate/lab-recorder'
import type { Caption } from '@quorate/protocol-api'

/**
 * The caption to display. A protocol's captions explain events by its guarantees, such as "no other value
 * can win". Those are false in a run that has a planted bug or violates a property, so such a run shows
 * only the title and, after the violation, the violated property. A chain's captions promise nothing and
 * describe attacks too, so they are always shown.
 * @param caption the protocol's caption
 * @param violations all violations of the run, earliest first
 * @param past how many of them have happened so far
 */
export function captionOf(
  caption: Caption | undefined,
  { title: protocol, bug, shape }: Recording['protocol'],
  violations: readonly RecordedVerdict[],
  past: number,
): Caption {
  const { title = '', reason = '' } = caption ?? {}
  if (shape === 'chain' && bug === undefined) return { title, reason }
  const planted = bug === undefined ? '' : `This ${protocol} has the planted bug ${bug}.`
  const latest = violations[past - 1]
  if (latest === undefined)
    return { title, reason: bug === undefined && violations.length === 0 ? reason : planted }
  return { title: `The run has violated “${latest.property}”.`, reason: planted }
}
