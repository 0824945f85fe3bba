import { useComputed } from '@preact/signals'
import type { RecordedVerdict } from '@quorate/lab-recorder'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { Player } from '../state/player.ts'
import type { Run } from '../state/run.ts'
import { lazy } from '../ui/lazy.tsx'
import { violationsOf } from '../ui/recording-at.ts'
import { VerdictMark } from '../ui/verdict-mark.tsx'
import { isNarrow } from '../ui/viewport.ts'

/** This many property names always fit. If more properties hold, their count is shown too. */
const namedOnAnyScreen = 3

const Report = lazy(() => import('./report/report.tsx'))
const Violation = lazy(() => import('./violation.tsx'))

/**
 * The verdicts at the cursor. A violation turns the strip red, and links to its events.
 * @param children more actions to offer for a violation
 */
export function VerdictStrip({
  run,
  children,
}: {
  readonly run: Run
  readonly children: ComponentChildren
}) {
  const { player } = run
  const [isOpen, setOpen] = useState(false)
  const knownMicros = useComputed(() => latestVerdictMicros(player)).value
  const all = player.verdicts.value
  const known = new Map(
    all.filter(({ atMicros }) => atMicros <= knownMicros).map((one) => [one.property, one]),
  )
  const violations = violationsOf(all)
  // The latest one that the cursor has passed, or else the first to come.
  const broken = violations.findLast(({ atMicros }) => atMicros <= knownMicros) ?? violations[0]
  const isPast = broken !== undefined && broken.atMicros <= knownMicros
  const refusal = run.refusal.value
  // A history has no report, so only the verdicts of its properties can say that its check is inconclusive.
  const report = run.outcome.value?.report
  const isInconclusive = report
    ? report.verdict === 'inconclusive'
    : [...known.values()].some(({ status }) => status === 'inconclusive')
  const isOpenEnded =
    player.recording.value.scenario !== undefined && !run.outcome.value && !refusal
  return (
    <section
      class={`verdicts${isPast || refusal ? ' violated' : ''}`}
      aria-label="Verdict"
      aria-busy={run.isBusy.value || isOpenEnded}
      onKeyDown={(event) => {
        if (event.key === 'Escape') setOpen(false)
      }}
    >
      <p class="all" role="status">
        {refusal
          ? 'Cannot run'
          : run.isBusy.value
            ? 'Simulating'
            : broken
              ? isPast
                ? 'Violated'
                : 'Violated later'
              : isInconclusive
                ? 'Inconclusive'
                : 'Held so far'}
      </p>
      {report?.outside && broken && (
        <small class="outside" title={report.outside.join('\n')}>
          beyond what {player.recording.value.protocol.title} assumes
        </small>
      )}
      {refusal ? (
        <p class="what" role="alert">
          {refusal}
        </p>
      ) : broken ? (
        <>
          <Violation player={player} verdict={broken} isExplained={run.isExplainable.value} />
          {children}
        </>
      ) : (
        <Held verdicts={[...known.values()]} />
      )}
      {player.recording.value.scenario && !refusal && (
        <button
          type="button"
          class="link more"
          aria-expanded={isOpen}
          onClick={() => setOpen(!isOpen)}
        >
          Report
        </button>
      )}
      {isOpen && !refusal && (
        <div class="report">
          <Report run={run} />
        </div>
      )}
    </section>
  )
}

function Held({ verdicts }: { readonly verdicts: readonly RecordedVerdict[] }) {
  const held = verdicts.filter(({ status }) => status === 'held')
  const open = verdicts.filter(({ status }) => status !== 'held')
  if (verdicts.length === 0) return null
  const isInconclusive = open.every(({ status }) => status === 'inconclusive')
  if (isNarrow.value)
    return (
      <ul class="counts">
        <li>
          <VerdictMark status="held" /> {heldText(held.length)}
        </li>
        {open.length > 0 && (
          <li>
            <VerdictMark status="pending" /> {open.length}{' '}
            {isInconclusive ? 'inconclusive' : 'not yet known'}
          </li>
        )}
      </ul>
    )
  return (
    <>
      <ul class="holding">
        {held.map(({ property }) => (
          <li key={property}>
            <VerdictMark status="held" /> {capitalize(property)}
          </li>
        ))}
      </ul>
      {held.length > namedOnAnyScreen && (
        <small title="A property is a guarantee of the protocol, which the lab checks. Report lists them all.">
          {heldText(held.length)}
        </small>
      )}
      <ul>
        {open.slice(0, 2).map(({ property, status, detail }) => (
          <li key={property} title={detail}>
            <VerdictMark status={status} /> {capitalize(property)} <small>{status}</small>
          </li>
        ))}
      </ul>
    </>
  )
}

function heldText(count: number): string {
  return count === 1 ? '1 property holds' : `${count} properties hold`
}

/** The time of the latest verdict change. The strip is redrawn only when the cursor passes one. */
function latestVerdictMicros({ verdicts, shownMicros }: Player): number {
  const now = shownMicros.value
  return verdicts.value.reduce(
    (latest, { atMicros }) => (atMicros <= now ? Math.max(latest, atMicros) : latest),
    0,
  )
}
