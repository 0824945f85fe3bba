import type { NodeId } from '@quorate/protocol-api'
import type { PictureProps } from '../../kit/game-figure.tsx'
import {
  Box,
  Canvas,
  Label,
  Line,
  NodeCircle,
  type Point,
  primaryLook,
  Seal,
} from '../../kit/shapes.tsx'
import { Target } from '../../kit/targets.tsx'
import { type Value, values } from '../../kit/values.ts'
import { type Branches, correct, lastView, type Proposed, reader } from './branches.ts'
import type { BranchesState } from './break-it.ts'
import { Padlock } from './padlock.tsx'

const point = (x: number, y: number): Point => ({ x, y })

/** Views run to the right, or down on a phone. View 0 is the start of both branches. */
const layouts = {
  wide: {
    height: 312,
    positionOf: (branch: Value, view: number) => point(13 + 73 * view, branch === 'A' ? 62 : 146),
    viewLabel: (view: number) => point(13 + 73 * view, 8),
    block: { width: 44, height: 34 },
    start: { ...point(18, 104), width: 34, height: 118 },
    /** From a block's middle to its edge on the side of earlier views. */
    back: point(-24, 0),
    /** How far an arrow bends to pass a block. */
    bend: point(0, -54),
    seals: point(0, 32),
    nodes: { first: point(20, 240), pitch: 240 },
  },
  narrow: {
    height: 486,
    positionOf: (branch: Value, view: number) => point(branch === 'A' ? 100 : 246, 6 + 37 * view),
    viewLabel: (view: number) => point(22, 6 + 37 * view),
    block: { width: 44, height: 24 },
    start: { ...point(173, 8), width: 190, height: 14 },
    back: point(0, -13),
    bend: point(-62, 0),
    seals: point(64, 0),
    nodes: { first: point(20, 390), pitch: 122 },
  },
}
const views = Array.from({ length: lastView }, (_, index) => index + 1)

type PartProps = PictureProps<BranchesState> & {
  readonly branches: Branches
  readonly layout: (typeof layouts)['wide']
  /** The action for a move, if it is allowed now. */
  readonly press: (move: string) => (() => void) | false
}

/** Two branches of blocks with their votes, and the lock of each correct node. */
export function BranchesPicture(props: PictureProps<BranchesState>) {
  const { isNarrow } = props
  const { branches } = props.state
  const layout = isNarrow ? layouts.narrow : layouts.wide
  const moves = branches.moves()
  const press = (move: string) => moves.includes(move) && (() => props.play(move))
  const part = { ...props, branches, layout, press }
  return (
    <Canvas isNarrow={isNarrow} height={layout.height} label="Two branches, and three nodes">
      <Box {...layout.start} tone="muted" fill="tinted" />
      <Label x={layout.start.x} y={layout.start.y} kind="small" text="start" />
      {views.map((view) => (
        <Label key={view} {...layout.viewLabel(view)} kind="small" text={`view ${view}`} />
      ))}
      {branches.proposed.map((proposed) => (
        <ParentArrow key={proposed} {...part} proposed={proposed} />
      ))}
      {branches.proposed.map((proposed) => (
        <ProposedBlock key={proposed} {...part} proposed={proposed} />
      ))}
      {views.flatMap((view) =>
        values.map(
          (branch) =>
            press(`${branch}${view}`) && (
              <Target
                key={`${branch}${view}`}
                label={`Extend branch ${branch} in view ${view}`}
                onPress={press(`${branch}${view}`)}
              >
                <Box
                  {...layout.positionOf(branch, view)}
                  width={48}
                  height={layout.block.height + 6}
                  tone={branch}
                  text={`+ ${branch}`}
                  {...(props.isUntouched && branch === 'A' && primaryLook)}
                />
              </Target>
            ),
        ),
      )}
      {correct.map((id) => (
        <CorrectNode key={id} {...part} id={id} />
      ))}
      {props.isUntouched && (
        <Label
          {...(isNarrow ? point(200, 140) : point(380, 92))}
          kind="hint"
          text={'Press + to propose a block,\nor a node to cut it off.'}
        />
      )}
    </Canvas>
  )
}

function ParentArrow({ branches, layout, proposed }: PartProps & { readonly proposed: Proposed }) {
  const { branch, block } = proposed
  const { back, bend } = layout
  const parentView = block.justify.view
  const [own, parent] = [block.view, parentView].map((view) => layout.positionOf(branch, view)) as [
    Point,
    Point,
  ]
  const from = point(own.x + back.x, own.y + back.y)
  const to = point(parent.x - back.x, parent.y - back.y)
  const isBlocked = branches.proposed.some(
    (other) =>
      other.branch === branch && other.block.view > parentView && other.block.view < block.view,
  )
  const via = point((from.x + to.x) / 2 + bend.x, (from.y + to.y) / 2 + bend.y)
  return <Line {...{ from, to }} {...(isBlocked && { via })} tone={branch} hasArrow />
}

function ProposedBlock(props: PartProps & { readonly proposed: Proposed }) {
  const { branches, layout, proposed } = props
  const { branch, block, voters, certificate, isCommitted } = proposed
  const { x, y } = layout.positionOf(branch, block.view)
  const fill = isCommitted ? 'solid' : certificate ? 'tinted' : 'dashed'
  const slots = Array.from({ length: branches.quorum }, (_, slot) => slot)
  return (
    <>
      <Box {...{ x, y, fill }} {...layout.block} tone={branch} text={branch} />
      <g transform={`translate(${x + layout.seals.x} ${y + layout.seals.y}) scale(0.73)`}>
        {slots.map((slot) => (
          <Seal
            key={slot}
            x={29 * (slot - (slots.length - 1) / 2)}
            y={0}
            radius={12}
            tone={branch}
            text={voters[slot]}
            isFaulty={voters[slot] === reader}
          />
        ))}
      </g>
      {correct.some((id) => branches.lockOf(id) === proposed) && (
        <Padlock x={x - 24} y={y - layout.block.height / 2} tone={branch} />
      )}
    </>
  )
}

function CorrectNode({
  branches,
  layout,
  isNarrow,
  press,
  id,
}: PartProps & { readonly id: NodeId }) {
  const { first, pitch } = layout.nodes
  const [x, y] = [first.x + pitch * correct.indexOf(id), first.y]
  const isCut = branches.cutOff.has(id)
  const lock = branches.lockOf(id)
  const committed = branches.committedBy(id)
  const isUp = branches.cluster.isUp(id)
  const fault = isUp ? isCut && 'is cut off' : 'has stopped'
  const lines = [
    { tone: fault ? 'fault' : undefined, text: fault || 'gets your blocks' },
    {
      tone: lock?.branch,
      text: lock ? `lock: ${lock.branch}, view ${lock.block.view}` : 'no lock',
    },
    { tone: committed, text: committed ? `has committed ${committed}` : 'no commit' },
  ] as const
  return (
    <>
      <Target
        label={isCut ? `Reconnect node ${id}` : `Cut off node ${id}`}
        onPress={press(`${isCut ? 'heal' : 'cut'}${id}`)}
      >
        <NodeCircle
          {...{ x, y }}
          radius={18}
          text={id}
          isDown={!isUp}
          {...(isCut && { tone: 'fault', fill: 'dashed' })}
        />
      </Target>
      {isUp && (
        <Target label={`Restart node ${id}`} onPress={press(`restart${id}`)}>
          <Box
            {...(isNarrow ? point(x + 58, y) : point(x + 64, y + 50))}
            width={68}
            height={28}
            text="Restart"
          />
        </Target>
      )}
      {branches.hasUnwrittenLock(id) && (
        <Label
          {...(isNarrow ? point(x - 18, y + 83) : point(x + 104, y + 43))}
          anchor="start"
          kind="small"
          tone="fault"
          text={`lock is not${isNarrow ? ' ' : '\n'}on disk`}
        />
      )}
      {lines.map((line, index) => (
        <Label
          key={line.text}
          {...(isNarrow ? point(x - 18, y + 32 + 17 * index) : point(x + 30, y - 19 + 19 * index))}
          {...line}
          anchor="start"
          kind={isNarrow ? 'small' : 'plain'}
        />
      ))}
    </>
  )
}
