import type { NodeId } from '@quorate/protocol-api'
import { type Game, verdict } from '../../kit/game.ts'
import { gameFigure, type PictureProps } from '../../kit/game-figure.tsx'
import { Box, Canvas, Label, Line, NodeCircle, primaryLook, Seal } from '../../kit/shapes.tsx'
import { Target } from '../../kit/targets.tsx'
import type { Value } from '../../kit/values.ts'
import { decisionOf, type PaxosCluster, paxosCluster, startBallot } from './paxos-nodes.ts'

const wishes = new Map<NodeId, Value>([
  [0, 'A'],
  [4, 'B'],
])
/** A partition separates this node and those after it from the rest. */
const firstOfMinority = 3

export interface State {
  readonly cluster: PaxosCluster
  isSplit: boolean
  /** The nodes that each proposer heard from in its latest attempt, itself included. */
  readonly heard: Map<NodeId, NodeId[]>
  narration: string
}

function propose(state: State, id: NodeId): string {
  const { cluster, isSplit } = state
  const reaches = (to: NodeId) =>
    cluster.isUp(to) && (!isSplit || to < firstOfMinority === id < firstOfMinority)
  const heard = cluster.nodes.filter(reaches)
  // Each of the other nodes may turn down one attempt, because it has promised a higher ballot.
  for (let attempt = 0; attempt < heard.length && !decisionOf(cluster, id); attempt += 1) {
    startBallot(cluster, id, wishes.get(id) as Value)
    cluster.deliverAll(({ to }) => reaches(to))
    cluster.drop()
  }
  state.heard.set(id, [id, ...heard.filter((other) => other !== id)])
  const decision = decisionOf(cluster, id)
  if (decision === undefined)
    return `Node ${id} reaches only ${heard.length} of the five nodes, counting itself. That is no majority, so **it waits**.`
  return decision === wishes.get(id)
    ? `Node ${id} reaches ${heard.length} of the five nodes. That is a majority, so **they decide** {${decision}} without the others.`
    : `Node ${id} wanted {${wishes.get(id)}}, but it learns that {${decision}} has been decided, and decides the same.`
}

const game: Game<State> = {
  title: 'Stop five nodes from deciding',
  goal: 'Crash some, or split the network. Then let a node propose its value.',
  start: () => ({
    cluster: paxosCluster(5),
    isSplit: false,
    heard: new Map(),
    narration: 'Node 0 wants {A}, and node 4 wants {B}. Each needs answers from three nodes.',
  }),
  moves: ({ cluster }) => [
    'split',
    ...cluster.nodes.map((id) => `power${id}`),
    ...[...wishes.keys()]
      .filter((id) => cluster.isUp(id) && !decisionOf(cluster, id))
      .map((id) => `propose${id}`),
  ],
  play(state, move) {
    const { cluster } = state
    const id = Number(move.at(-1))
    if (move === 'split') {
      state.isSplit = !state.isSplit
      state.narration = state.isSplit
        ? 'The network is {fault:split} into three nodes and two.'
        : 'The network works again.'
    } else if (move.startsWith('propose')) state.narration = propose(state, id)
    else {
      if (cluster.isUp(id)) cluster.crash(id)
      else cluster.restart(id)
      state.narration = cluster.isUp(id) ? `Node ${id} restarts.` : `Node ${id} {fault:crashes}.`
    }
  },
  narration: ({ narration }) => narration,
  verdicts: ({ cluster }) => [
    verdict(
      'All nodes that decide agree',
      cluster.violation('agreement') && 'Two nodes have decided different values',
    ),
  ],
  isWon: ({ heard }) => [...heard.values()].some(({ length }) => length < 3),
  solution: { moves: 'split propose4 propose0' },
}

function Picture({ state, play, isNarrow, isUntouched }: PictureProps<State>) {
  const { cluster, isSplit } = state
  const [centre, spacing] = isNarrow ? [179, 66] : [352, 116]
  const columnOf = (id: number) => centre + spacing * (id - 2) + (id < firstOfMinority ? -10 : 10)
  const gap = (columnOf(firstOfMinority - 1) + columnOf(firstOfMinority)) / 2
  return (
    <Canvas isNarrow={isNarrow} height={176} label="Five nodes, and what each has decided">
      {isSplit && <Line from={{ x: gap, y: 30 }} to={{ x: gap, y: 170 }} tone="fault" width={3} />}
      <Target label={`${isSplit ? 'Heal' : 'Split'} the network`} onPress={() => play('split')}>
        <Box
          x={gap}
          y={16}
          width={58}
          height={28}
          tone="fault"
          text={isSplit ? 'Heal' : 'Split'}
          {...(isUntouched && primaryLook)}
        />
      </Target>
      {isUntouched && (
        <Label x={gap - 40} y={16} anchor="end" kind="hint" text="Press a node to crash it." />
      )}
      {cluster.nodes.map((id) => {
        const [decision, isUp] = [decisionOf(cluster, id), cluster.isUp(id)]
        return (
          <g key={id}>
            <Target
              label={`${isUp ? 'Crash' : 'Restart'} node ${id}${decision ? `, which decided ${decision}` : ''}`}
              onPress={() => play(`power${id}`)}
            >
              <NodeCircle
                x={columnOf(id)}
                y={60}
                radius={22}
                isDown={!isUp}
                tone={decision}
                fill={decision ? 'solid' : 'outline'}
                text={decision ?? id}
              />
            </Target>
            <Label
              x={columnOf(id)}
              y={95}
              kind="small"
              tone={decision}
              text={decision ? 'decided' : isUp ? '' : 'crashed'}
            />
          </g>
        )
      })}
      {[...wishes].map(([id, wish]) => {
        const x = Math.max(50, Math.min(columnOf(id), 2 * centre - 50))
        return (
          <g key={id}>
            <Target
              label={`Propose ${wish}`}
              onPress={game.moves(state).includes(`propose${id}`) && (() => play(`propose${id}`))}
            >
              <Box
                x={x}
                y={124}
                width={94}
                height={30}
                tone={cluster.isUp(id) && !decisionOf(cluster, id) ? wish : 'muted'}
                text={`Propose ${wish}`}
              />
            </Target>
            {[0, 1, 2].map((slot) => (
              <Seal
                key={slot}
                x={x + 30 * (slot - 1)}
                y={160}
                radius={13}
                tone="muted"
                text={state.heard.get(id)?.[slot]}
              />
            ))}
          </g>
        )
      })}
    </Canvas>
  )
}

/** Five Paxos nodes with crashes and a partition. */
export const missingNodes = gameFigure(game, { Picture })
