import { formatInteger, percentText, timeSpan } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import type { PropertyReport, RunReport } from '@quorate/simulator/experiments'
import { outcomeOf } from '@quorate/simulator/experiments/verdict/verdict'
import type { LatencyRange } from '@quorate/simulator/simulation'
import { exampleCoin, withCoinFile } from '../../example-coin.ts'
import { listedProtocol } from '../../state/catalogue.ts'
import type { Run } from '../../state/run.ts'
import { seconds } from '../../ui/time-text.ts'
import { useCopy } from '../../ui/use-copy.ts'
import { VerdictMark } from '../../ui/verdict-mark.tsx'
import { figuresOf } from './figures.ts'

/** The report of a finished run: its properties, its metrics, and the command that reproduces it. */
export default function Report({ run }: { readonly run: Run }) {
  const ended = run.outcome.value
  if (!ended) return <p role="status">Finishing the run: {percentText(run.share.value)}.</p>
  const { report, latency, stoppedMicros } = ended
  const replay = report.protocol === exampleCoin.name ? withCoinFile(report.replay) : report.replay
  return (
    <>
      <section aria-labelledby="properties-title">
        <h2 id="properties-title">At the end of the run</h2>
        {stoppedMicros !== undefined && (
          <p class="key">
            This report ends at {seconds(stoppedMicros, 1)}, where the violation stops the run on
            the command line. The lab plays on, but reports no later violation.
          </p>
        )}
        <ul>
          {report.properties.map((property) => (
            <Property key={property.name} property={property} />
          ))}
        </ul>
        {[
          ...(report.outside ?? []),
          ...(report.missed ?? []),
          ...(report.note ? [report.note] : []),
        ].map((text) => (
          <p key={text} class="fault">
            {text}
          </p>
        ))}
      </section>
      <Figures report={report} />
      {latency.length > 0 && <Latency ranges={latency} />}
      <ReplayCommand report={{ ...report, replay }} />
      <About report={report} />
    </>
  )
}

function Property({ property }: { readonly property: PropertyReport }) {
  const { status, detail } = outcomeOf(property)
  return (
    <li>
      <VerdictMark status={status} />
      <span>
        {property.name} <small>{`${status}: ${detail}`}</small>
      </span>
    </li>
  )
}

function Figures({ report }: { readonly report: RunReport }) {
  return (
    <section aria-labelledby="figures-title">
      <h2 id="figures-title">Metrics</h2>
      <dl class="figures">
        {figuresOf(report).map(({ value, label, note }) => (
          <div key={`${label} ${value}`}>
            <dt>{label}</dt>
            <dd>
              <b>{value}</b> {note && <small>{note}</small>}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  )
}

/** A histogram of client latency. */
function Latency({ ranges }: { readonly ranges: readonly LatencyRange[] }) {
  const maxCount = maxOf(ranges.map(({ count }) => count))
  return (
    <section aria-labelledby="latency-title">
      <h2 id="latency-title">Client latency</h2>
      <table class="latency">
        <tbody>
          {ranges.map(({ fromMicros, toMicros, count }) => (
            <tr key={fromMicros}>
              <th scope="row">
                {timeSpan(fromMicros)} to {timeSpan(toMicros)}
              </th>
              <td class="bars">
                <div style={{ inlineSize: `${(count / maxCount) * 100}%` }} />
              </td>
              <td>{formatInteger(count)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  )
}

function ReplayCommand({ report }: { readonly report: RunReport }) {
  const [copied, copy] = useCopy()
  return (
    <section aria-labelledby="command-title">
      <h2 id="command-title">The same run on the command line</h2>
      <p>
        <code class="command">{report.replay}</code>
      </p>
      <button type="button" class="link" onClick={() => copy(report.replay)}>
        {copied.value === 'copied' ? 'Copied' : 'Copy the command'}
      </button>
      <p class="key">
        Trace hash, the same in both: <code class="trace-hash">{report.traceHash}</code>
      </p>
    </section>
  )
}

/** The protocol's guarantees, and its planted bug if it has one. */
function About({ report }: { readonly report: RunReport }) {
  const [, bugName] = report.protocol.split('+')
  const protocol = listedProtocol(report.protocol)
  if (!protocol) return null
  const bug = protocol.plantedBugs.find((planted) => planted.name === bugName)
  const facts = [
    ...(bug
      ? [['planted bug', bug.bug] as const, ['can break', bug.breaks.join(', ')] as const]
      : []),
    ['tolerates', protocol.tolerates] as const,
    ['network', protocol.synchrony] as const,
    ['finality', protocol.finality] as const,
    ['paper', protocol.paper] as const,
  ]
  return (
    <section aria-labelledby="about-title">
      <h2 id="about-title">{protocol.title}</h2>
      <p>{protocol.summary}</p>
      <dl class="facts">
        {facts.map(([term, text]) => (
          <div key={term}>
            <dt>{term}</dt>
            <dd>{text}</dd>
          </div>
        ))}
      </dl>
    </section>
  )
}
