import type { NodeId } from '@quorate/protocol-api'
import { Button } from '../../controls.tsx'
import type { PictureProps } from '../../kit/game-figure.tsx'
import { Area, Canvas, Label, Line, NodeCircle, type Point, Seal } from '../../kit/shapes.tsx'
import { Target } from '../../kit/targets.tsx'
import { type Population, watched } from './population.ts'
import { balancing, polling, type SnowState } from './snow-games.ts'
import { SplitChart } from './split-chart.tsx'

type Props = PictureProps<SnowState>

const columns = 10

const spacingOf = (isNarrow: boolean) => (isNarrow ? 35.6 : 43)

function centreOf(id: NodeId, isNarrow: boolean): Point {
  const spacing = spacingOf(isNarrow)
  return {
    x: 1 + spacing * (0.5 + (id % columns)),
    y: 4 + spacing * (0.5 + Math.floor(id / columns)),
  }
}

/** The fifty nodes, the last poll of one of them, and how the split has changed. */
export function PollingPicture(props: Props) {
  const { state, viewer, isNarrow } = props
  const { population } = state
  const spacing = spacingOf(isNarrow)
  const below = 8 + 5 * spacing
  const asked = new Set(population.sample.map(({ node }) => node))
  const from = centreOf(watched, isNarrow)
  return (
    <Canvas isNarrow={isNarrow} height={isNarrow ? 400 : 304} label="Fifty nodes, and one poll">
      {viewer !== undefined && (
        <Area kind="hidden" x={0} y={0} width={columns * spacing + 2} height={below} />
      )}
      {[...asked].map((id) => (
        <Line key={id} from={from} to={centreOf(id, isNarrow)} tone="ink" width={0.9} />
      ))}
      {population.cluster.nodes.map((id) =>
        id === watched ? undefined : viewer === undefined ? (
          <Member key={id} {...props} id={id} showsSample />
        ) : (
          <AsHeard key={id} {...props} id={id} />
        ),
      )}
      <Target
        label={`Let node ${watched}, which prefers ${population.preferenceOf(watched)}, poll`}
        onPress={polling.moves(state).includes('poll') && (() => props.play('poll'))}
      >
        <NodeCircle {...from} radius={spacing / 2 + 1} />
        <Member {...props} id={watched} />
      </Target>
      <Sample population={population} isNarrow={isNarrow} y={below + 40} />
      {viewer === undefined && <Chart {...props} top={below + 88} />}
    </Canvas>
  )
}

/** The fifty nodes, of which five are the reader's, and how the split has changed. */
export function BalancingPicture(props: Props) {
  const { state, isNarrow } = props
  const below = 8 + 5 * spacingOf(isNarrow)
  return (
    <Canvas isNarrow={isNarrow} height={below + (isNarrow ? 150 : 22)} label="Fifty nodes">
      {state.population.cluster.nodes.map((id) => (
        <Member key={id} {...props} id={id} />
      ))}
      <Label
        x={centreOf(47, isNarrow).x}
        y={below + 8}
        kind="strong"
        tone="fault"
        text="your five nodes"
      />
      {props.isUntouched && (
        <Label x={2} y={below + 8} anchor="start" kind="hint" text="Choose an answer below." />
      )}
      <Chart {...props} top={below + 24} />
    </Canvas>
  )
}

function Chart({ state, isNarrow, top }: Props & { readonly top: number }) {
  const frame = isNarrow
    ? { x: 1, y: top, width: 356, height: 124 }
    : { x: 462, y: 4, width: 241, height: 216 }
  return <SplitChart {...frame} splits={state.population.splits} minRounds={state.chartRounds} />
}

/** A node, with a ring that grows with its confidence. */
function Member(props: Props & { readonly id: NodeId; readonly showsSample?: boolean }) {
  const { isNarrow, id, showsSample } = props
  const { population } = props.state
  const at = { ...centreOf(id, isNarrow), radius: isNarrow ? 12 : 14.5 }
  if (!population.correct.includes(id))
    return <NodeCircle {...at} tone="fault" fill="solid" text={population.lie ?? '?'} />
  const { confidence, isDecided, parameters } = population.cluster.node(id)
  const value = population.preferenceOf(id)
  const isAsked = showsSample && population.sample.some(({ node }) => node === id)
  const ring = at.radius + 2
  const length = 2 * Math.PI * ring
  return (
    <>
      <NodeCircle
        {...at}
        tone={value}
        fill={isDecided ? 'solid' : isAsked ? 'tinted' : 'outline'}
        text={value}
      />
      {confidence > 0 && !isDecided && (
        <circle
          class={`line tone-${value}`}
          r={ring}
          transform={`translate(${at.x} ${at.y}) rotate(-90)`}
          stroke-width={3.5}
          stroke-dasharray={`${(length * confidence) / parameters.beta} ${length}`}
        />
      )}
    </>
  )
}

/** A node as the watched node knows it: by its answer in the last poll, or not at all. */
function AsHeard({ state, isNarrow, id }: Props & { readonly id: NodeId }) {
  const value = state.population.sample.find(({ node }) => node === id)?.value
  return (
    <NodeCircle
      {...centreOf(id, isNarrow)}
      radius={isNarrow ? 12 : 14.5}
      tone={value ?? 'muted'}
      fill={value ? 'tinted' : 'dashed'}
      text={value}
    />
  )
}

/** The answers, with those for A on the left. The poll succeeds if the more common answer reaches the mark. */
function Sample(props: {
  readonly population: Population
  readonly isNarrow: boolean
  readonly y: number
}) {
  const { population, isNarrow, y } = props
  const { k, alphaConfidence } = population.cluster.node(watched).parameters
  const width = isNarrow ? 358 : 704
  const gap = Math.min(width / k, 44)
  const xOf = (answers: number) => width / 2 + gap * (answers - k / 2)
  const values = population.sample.map(({ value }) => value).sort()
  if (values.length === 0)
    return (
      <Label
        x={width / 2}
        y={y}
        kind="hint"
        text={`Node ${watched} is circled. A press also lets it poll.`}
      />
    )
  const radius = Math.min(gap / 2 - 0.5, 14)
  const countA = values.filter((value) => value === 'A').length
  const markX = xOf(2 * countA > k ? alphaConfidence : k - alphaConfidence)
  const below = y + radius + 15
  return (
    <>
      <Label x={width / 2} y={y - 27} kind="strong" text={`The last poll of node ${watched}`} />
      {values.map((value, index) => (
        <Seal
          key={index}
          {...{ x: xOf(index + 0.5), y, radius }}
          tone={value}
          text={isNarrow && k > 10 ? '' : value}
        />
      ))}
      <Line from={{ x: markX, y: y - radius - 2 }} to={{ x: markX, y: below - 8 }} tone="ink" />
      <Label x={markX} y={below} kind="small" text={`${alphaConfidence} needed`} />
      <Label
        x={Math.max(0, xOf(0) - 50)}
        y={below}
        anchor="start"
        kind="strong"
        tone="A"
        text={`A: ${countA}`}
      />
      <Label
        x={Math.min(width, xOf(k) + 50)}
        y={below}
        anchor="end"
        kind="strong"
        tone="B"
        text={`B: ${k - countA}`}
      />
    </>
  )
}

export function RoundButtons({ state, play, hasBegun }: Props) {
  const isOpen = polling.moves(state).length > 0
  return (
    <>
      <Button kind="primary" onClick={isOpen && (() => play(hasBegun ? 'round' : 'poll'))}>
        {hasBegun ? 'Run a round' : `Let node ${watched} poll`}
      </Button>
      {hasBegun && <Button onClick={isOpen && (() => play('five'))}>Run five rounds</Button>}
    </>
  )
}

export function AnswerButtons({ state, play }: Props) {
  const moves = balancing.moves(state)
  return (
    <>
      {['A', 'B'].map((value) => (
        <Button key={value} kind="primary" onClick={moves.includes(value) && (() => play(value))}>
          Answer <b class={`value tone-${value}`}>{value}</b>
        </Button>
      ))}
    </>
  )
}
