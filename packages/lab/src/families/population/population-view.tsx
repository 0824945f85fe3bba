import type { Recording } from '@quorate/lab-recorder'
import type { Micros, NodeId, Opinion, Sample } from '@quorate/protocol-api'
import { useRef, useState } from 'preact/hooks'
import { toneOf } from '../../ui/period-tone.ts'
import { useSize } from '../../ui/use-size.ts'
import { type FamilyProps, isByzantineAt, isCorrectAt, isDownAt } from '../playback.ts'
import { quorumText } from '../quorum-text.ts'
import '../family.css'
import './population.css'
import { countsOf, opinionAt, sampleAt, splitAt } from './population-at.ts'
import { PreferencesPlot } from './preferences-plot.tsx'

const maxCell = 56
const fieldHeight = 170

/** Every node as a dot, one node's sample as rays, and the split of the population over time. */
export default function PopulationView({ playback }: FamilyProps) {
  const element = useRef<HTMLElement>(null)
  const { width } = useSize(element)
  const [chosen, choose] = useState<NodeId | undefined>(undefined)
  const [recording, micros] = [playback.recording.value, playback.cursorMicros.value]
  const nodes = Array.from({ length: recording.nodes }, (_, node) => node)
  const asker = chosen ?? nodes.find((node) => isCorrectAt(recording, node, micros)) ?? 0
  const sample = sampleAt(recording, asker, micros)
  return (
    <section ref={element} class="family population" aria-labelledby="population-title">
      <div class="heading">
        <h2 id="population-title">The population</h2>
        <label class="key">
          with the last poll of node{' '}
          <select value={asker} onChange={(event) => choose(Number(event.currentTarget.value))}>
            {nodes.map((node) => (
              <option key={node}>{node}</option>
            ))}
          </select>
        </label>
      </div>
      {width > 0 && <Field {...{ recording, micros, width, asker, sample }} />}
      <p class="key">
        A dot fills as the node gains confidence. It is solid once the node has decided. A cross is
        a node that is down.
      </p>
      <Tally sample={sample} opinion={opinionAt(recording, asker, micros)} asker={asker} />
      <PreferencesPlot playback={playback} />
    </section>
  )
}

interface FieldProps {
  readonly recording: Recording
  readonly micros: Micros
  readonly width: number
  readonly asker: NodeId
  readonly sample: Sample | undefined
}

function Field({ recording, micros, width, asker, sample }: FieldProps) {
  const { nodes } = recording
  const cell = Math.min(maxCell, Math.sqrt((width * fieldHeight) / nodes))
  const rows = Math.ceil(nodes / Math.floor(width / cell))
  const columns = Math.ceil(nodes / rows)
  const step = Math.min(width / columns, 1.6 * cell)
  // Odd rows are shifted, so that few rays coincide.
  const positionOf = (node: NodeId) => {
    const row = Math.floor(node / columns)
    return { x: ((node % columns) + (row % 2 === 0 ? 0.35 : 0.65)) * step, y: (row + 0.5) * cell }
  }
  const from = positionOf(asker)
  const radius = 0.27 * cell
  const split = splitAt(recording, micros).map(
    ({ choice, count }) => `${count} prefer ${choice.name}`,
  )
  return (
    <svg
      height={rows * cell}
      role="img"
      aria-label={`Of ${nodes} nodes, ${split.join(', ') || 'none has a preference'}.`}
    >
      {sample?.votes.map(({ node, choice }) => {
        const { x, y } = positionOf(node)
        const bend = Math.min(cell / 2, Math.abs(x - from.x) / 6)
        const d = `M${from.x} ${from.y}Q${(from.x + x) / 2} ${(from.y + y) / 2 + bend} ${x} ${y}`
        return <path key={node} class={`ray ${toneOf(choice?.hue)}`} d={d} />
      })}
      {Array.from({ length: nodes }, (_, node) => {
        const { x, y } = positionOf(node)
        const {
          choice,
          confidence = 0,
          needed = 1,
          isDecided,
        } = opinionAt(recording, node, micros) ?? {}
        const filled = isDecided ? radius : (radius - 2) * Math.sqrt(confidence / needed)
        return (
          <g key={node} class={`dot ${toneOf(choice?.hue)}`} transform={`translate(${x} ${y})`}>
            {isByzantineAt(recording, node, micros) ? (
              <rect x={-radius} y={-radius} width={2 * radius} height={2 * radius} />
            ) : isDownAt(recording, node, micros) ? (
              <path
                class="down"
                d={`M${-radius} ${-radius}L${radius} ${radius}M${-radius} ${radius}L${radius} ${-radius}`}
              />
            ) : (
              <>
                <circle class="outline" r={radius} />
                <circle r={Math.max(0, filled)} />
              </>
            )}
            {node === asker && <circle class="asker" r={radius + 4} />}
          </g>
        )
      })}
    </svg>
  )
}

/** The votes of one poll, against the quorum. */
function Tally({
  sample,
  opinion,
  asker,
}: {
  readonly sample: Sample | undefined
  readonly opinion: Opinion | undefined
  readonly asker: NodeId
}) {
  const { votes = [], quorum = 0 } = sample ?? {}
  const size = votes.reduce((sum, each) => sum + each.votes, 0)
  const counts = countsOf(votes.map(({ choice, votes: count }) => ({ choice, count }))).sort(
    (a, b) => b.count - a.count,
  )
  const results =
    counts.map(({ choice, count }) => `${count} for ${choice.name}`).join(', ') || 'no vote'
  const state = opinion?.isDecided
    ? 'It has decided.'
    : `Its confidence is ${quorumText(opinion?.confidence ?? 0, opinion?.needed ?? 0)}.`
  const tones = counts.flatMap(({ choice, count }) =>
    new Array<string>(count).fill(toneOf(choice.hue)),
  )
  return (
    <div class="poll">
      <div class="votes-cast" aria-hidden="true">
        {Array.from({ length: size }, (_, i) => (
          <i key={i} class={`${tones[i] ?? 'missing'} ${i + 1 === quorum ? 'quorum' : ''}`} />
        ))}
      </div>
      <p>
        {size === 0
          ? `Node ${asker} has not finished a poll.`
          : `Node ${asker} got ${results}; a poll needs ${quorum} of ${size}. ${state}`}
      </p>
    </div>
  )
}
