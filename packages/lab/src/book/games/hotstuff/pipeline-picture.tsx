import type { NodeId } from '@quorate/protocol-api'
import type { Block } from '@quorate/protocols/hotstuff/hotstuff.messages'
import { Button } from '../../controls.tsx'
import type { PictureProps } from '../../kit/game-figure.tsx'
import {
  Area,
  Box,
  Canvas,
  Label,
  Line,
  NodeCircle,
  type Point,
  primaryLook,
  Seal,
} from '../../kit/shapes.tsx'
import { Moving, Target } from '../../kit/targets.tsx'
import { Padlock } from './padlock.tsx'
import { maxBlocks, type Pipeline, type Stage, viewOfA } from './pipeline.ts'

const point = (x: number, y: number): Point => ({ x, y })

/** The chain runs to the right, or down on a phone. All points but `first` and `pitch` are offsets from a block. */
const layouts = {
  wide: {
    height: 276,
    first: point(58, 134),
    pitch: point(117.5, 0),
    block: { width: 62, height: 104 },
    content: point(0, -10),
    view: point(0, 34),
    certificate: { ...point(-47, 0), width: 38, height: 94 },
    sealGap: point(0, 29),
    sealRadius: 12.5,
    arrow: { from: point(-66, 0), to: point(-84, 0) },
    count: point(-45, 66),
    stage: point(0, -110),
    actions: point(-8, 120),
  },
  narrow: {
    height: 452,
    first: point(62, 22),
    pitch: point(0, 81),
    block: { width: 120, height: 40 },
    content: point(-32, -1),
    view: point(22, 0),
    certificate: { ...point(0, -32), width: 96, height: 30 },
    sealGap: point(29, 0),
    sealRadius: 11,
    arrow: { from: point(0, -47), to: point(0, -59) },
    count: point(72, -38),
    stage: point(150, 0),
    actions: point(130, 0),
  },
}
const meanings: { readonly [stage in Stage]: string } = {
  committed: 'final',
  locked: 'nodes defend it',
  certified: 'alone in its view',
  proposed: 'being voted on',
}
const slots = 6
const stages = Object.keys(meanings) as Stage[]
/** A vote that is dropped at most this far from the gap is delivered. */
const maxDropDistance = 70

type Layout = (typeof layouts)['wide']
type PartProps = PictureProps<Pipeline> & { readonly layout: Layout }

/** Where the block with this index is drawn. The chain moves along once it would leave the picture. */
function positionOf({ state, layout: { first, pitch } }: PartProps, index: number): Point {
  const slot = index - firstShown(state)
  return point(first.x + slot * pitch.x, first.y + slot * pitch.y)
}

function firstShown({ blocks }: Pipeline): number {
  return Math.max(0, Math.min(blocks.length + 1, maxBlocks) - slots)
}

const isCommittedA = (state: Pipeline) => state.viewAt('committed') >= viewOfA

/** The chain of blocks with their certificates, and the stage that each block has reached. */
export function PipelinePicture(props: PictureProps<Pipeline>) {
  const { state, isNarrow } = props
  const layout = isNarrow ? layouts.narrow : layouts.wide
  const part = { ...props, layout }
  const { blocks } = state
  const { width, height } = layout.block
  const first = firstShown(state)
  return (
    <Canvas isNarrow={isNarrow} height={layout.height} label="A chain of HotStuff blocks">
      {Array.from({ length: slots }, (_, slot) => first + slot).map((index) => (
        <Moving key={index} {...positionOf(part, index)}>
          {index > first && index <= blocks.length && <Certificate {...part} index={index} />}
          {blocks[index] ? (
            <ChainBlock {...part} block={blocks[index]} />
          ) : (
            <Area x={-width / 2} y={-height / 2} {...layout.block} />
          )}
        </Moving>
      ))}
      {stages.map((stage) => (
        <StageLabel key={stage} {...part} stage={stage} />
      ))}
      {blocks.length < maxBlocks && <NextLeader {...part} />}
    </Canvas>
  )
}

export function PipelineActions({ state, play, hasBegun }: PictureProps<Pipeline>) {
  if (!hasBegun) return null
  return (
    <Button onClick={state.moves().includes('crash') && (() => play('crash'))}>
      Crash the next leader
    </Button>
  )
}

function ChainBlock({ state, layout, isNarrow, block }: PartProps & { readonly block: Block }) {
  const { view, justify } = block
  const tone = view === viewOfA ? 'A' : 'muted'
  const isCommitted = view <= state.viewAt('committed')
  const fill = isCommitted ? 'solid' : view <= state.viewAt('certified') ? 'tinted' : 'dashed'
  const { width, height } = layout.block
  return (
    <>
      <Box x={0} y={0} {...layout.block} {...{ tone, fill }} />
      <g class={`shape is-${fill} tone-${tone}`}>
        <text {...layout.content} font-size={28}>
          {view === viewOfA ? 'A' : '≡'}
        </text>
        <text {...layout.view} font-size={12}>
          view {view}
        </text>
      </g>
      {view === state.viewAt('locked') && <Padlock x={width / 2} y={-height / 2} tone={tone} />}
      {view > justify.view + 1 && (
        <Label
          {...(isNarrow ? point(292, -38) : point(-45, 100))}
          anchor={isNarrow ? 'end' : 'middle'}
          kind="small"
          tone="fault"
          text={`no view ${view - 1}`}
        />
      )}
    </>
  )
}

/** The certificate that the block with this index carries, or the votes for it so far. */
function Certificate({ state, layout, isNarrow, index }: PartProps & { readonly index: number }) {
  const { certificate, sealGap } = layout
  const complete = state.blocks[index]?.justify.votes.map(({ node }) => node)
  const voters = complete ?? state.counted
  const { view } = state.blocks[index - 1] as Block
  const run = state.runEndingIn(view)
  const isForA = run === view - viewOfA + 1
  const ordinal = ['1st', '2nd', '3rd'][run - 1]
  const tone = ordinal && (isForA || !isCommittedA(state)) ? 'A' : 'muted'
  return (
    <>
      <Line {...layout.arrow} tone={complete ? tone : 'muted'} hasArrow />
      <Box {...certificate} tone={tone} fill={complete ? 'outline' : 'dashed'} />
      {[-1, 0, 1].map((offset, seal) => (
        <Seal
          key={offset}
          x={certificate.x + offset * sealGap.x}
          y={certificate.y + offset * sealGap.y - (isNarrow ? 1 : 0)}
          radius={layout.sealRadius}
          tone={tone}
          text={voters[seal]}
        />
      ))}
      {ordinal && (
        <Label
          {...layout.count}
          anchor={isNarrow ? 'start' : 'middle'}
          kind="small"
          tone={tone}
          text={`${ordinal} certificate${isNarrow ? ' ' : '\n'}${isForA ? 'for A' : 'in a row'}`}
        />
      )}
    </>
  )
}

function StageLabel(props: PartProps & { readonly stage: Stage }) {
  const { state, layout, isNarrow, stage } = props
  const index = state.blocks.findIndex(({ view }) => view === state.viewAt(stage))
  if (index < firstShown(state)) return null
  const tone = state.viewAt(stage) === viewOfA ? 'A' : undefined
  const { x, y } = layout.stage
  const arrow = isNarrow
    ? { from: point(x - 62, 0), to: point(x - 84, 0) }
    : { from: point(0, y + 26), to: point(0, y + 52) }
  return (
    <Moving {...positionOf(props, index)}>
      <Area x={x - 57} y={y - 21} width={114} height={43} />
      <Label x={x} y={y - 8} kind="strong" tone={tone} text={stage} />
      <Label x={x} y={y + 10} kind="small" text={meanings[stage]} />
      <Line {...arrow} tone={tone} hasArrow />
    </Moving>
  )
}

function NextLeader(props: PartProps) {
  const { state, layout, isNarrow } = props
  const { x, y } = positionOf(props, state.blocks.length)
  const isDown = !state.cluster.isUp(state.nextLeader)
  const actions = point(x + layout.actions.x, y + layout.actions.y)
  return (
    <>
      <NodeCircle
        {...(isNarrow ? point(x - 36, y) : point(x, y - 20))}
        radius={15}
        text={state.nextLeader}
        isDown={isDown}
      />
      <Label
        {...(isNarrow ? point(x + 18, y - 8) : point(x, y + 14))}
        kind="small"
        text={'next\nleader'}
      />
      {isDown && (
        <Target label="Time out" onPress={() => props.play('timeout')}>
          <Box {...actions} {...primaryLook} width={90} height={34} text="Time out" />
        </Target>
      )}
      {state.inFlight.map((voter, index) => (
        <Vote key={voter} {...props} voter={voter} x={actions.x - 22 + 44 * index} y={actions.y} />
      ))}
      {props.isUntouched && (
        <Label
          {...(isNarrow ? point(350, y + 40) : point(actions.x - 56, actions.y))}
          anchor="end"
          kind="hint"
          text="Drag a vote into the gap."
        />
      )}
    </>
  )
}

function Vote(props: PartProps & Point & { readonly voter: NodeId }) {
  const { state, layout, play, voter, x, y } = props
  const slot = positionOf(props, state.blocks.length)
  const gapX = slot.x + layout.certificate.x + layout.sealGap.x
  const gapY = slot.y + layout.certificate.y + layout.sealGap.y
  const deliver = () => play(`vote${voter}`)
  return (
    <Target
      label={`Deliver the vote of node ${voter}`}
      onPress={deliver}
      onDrop={(at) => Math.hypot(at.x - gapX, at.y - gapY) <= maxDropDistance && deliver()}
    >
      <Seal {...{ x, y }} radius={18} tone={isCommittedA(state) ? 'muted' : 'A'} text={voter} />
    </Target>
  )
}
