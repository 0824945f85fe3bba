import type { NodeId } from '@quorate/protocol-api'
import { type Game, verdict } from '../../kit/game.ts'
import { gameFigure, type PictureProps } from '../../kit/game-figure.tsx'
import { Box, Canvas, Label, NodeCircle } from '../../kit/shapes.tsx'
import { Moving, Target } from '../../kit/targets.tsx'
import { letters, type Value, type ValueNames, values } from '../../kit/values.ts'
import './overlap.css'

interface OverlapConfig {
  readonly title: string
  readonly goal: string
  readonly nodes: number
  /** The size of a quorum. */
  readonly size: number
  /** The size that the figure's option gives it (default: smaller by one). */
  readonly otherSize?: number
  readonly byzantine?: NodeId
  readonly names?: ValueNames
}

export interface State extends OverlapConfig {
  /** The first node of each quorum. The others follow it. */
  readonly first: { [value in Value]: NodeId }
}

const numbers = ['one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight']

function sharedNodes({ first, size }: State): NodeId[] {
  const from = Math.max(first.A, first.B)
  return Array.from({ length: size - Math.abs(first.A - first.B) }, (_, index) => from + index)
}

const isSplit = (state: State) => sharedNodes(state).every((id) => id === state.byzantine)

function narration(state: State): string {
  const { nodes, size, first, byzantine, names = letters } = state
  const shared = sharedNodes(state)
  const both = `one can vote for {A:${names.A}} and the other for {B:${names.B}}`
  if (shared.length === 0) return `**The quorums share no node**, so ${both}. Neither would know.`
  if (isSplit(state))
    return `**The quorums share only the** {fault:Byzantine node}, which votes both ways. So ${both}.`
  const correct = shared.filter((id) => id !== byzantine)
  const list = new Intl.ListFormat('en-GB').format(correct.map(String))
  const [nodesAre, vote] =
    correct.length > 1 ? [`Nodes ${list} are`, 'vote'] : [`Node ${list} is`, 'votes']
  const who = byzantine === undefined ? nodesAre : `Correct ${nodesAre.toLowerCase()}`
  if (Math.abs(first.A - first.B) < nodes - size)
    return `${who} in both quorums. Pull them further apart.`
  return `**They go no further apart**, since ${numbers[size - 1]} plus ${numbers[size - 1]} is more than ${numbers[nodes - 1]}. ${who} in both, and ${vote} only once. So only one quorum can succeed.`
}

/** Two quorums, as frames that the reader pulls apart. */
export function overlapFigure(config: OverlapConfig) {
  const { otherSize = config.size - 1 } = config
  const option =
    otherSize < config.size
      ? { name: 'smaller', label: `Let ${numbers[otherSize - 1]} be a quorum` }
      : { name: 'larger', label: `Require quorums of ${numbers[otherSize - 1]}` }
  const game: Game<State> = {
    ...config,
    start: (switched) => ({
      ...config,
      size: switched.has(option.name) ? otherSize : config.size,
      first: { A: 0, B: 0 },
    }),
    moves: ({ nodes, size }) =>
      values.flatMap((value) =>
        Array.from({ length: nodes - size + 1 }, (_, first) => `${value}${first}`),
      ),
    play({ first }, move) {
      first[move[0] as Value] = Number(move[1])
    },
    narration,
    verdicts: (state) => [
      verdict(
        'Only one of these quorums can succeed',
        isSplit(state) && 'Both quorums can succeed',
      ),
    ],
    isWon: ({ first, nodes, size }) => Math.abs(first.A - first.B) === nodes - size,
    solution: {
      moves: Array.from({ length: config.nodes - config.size }, (_, step) => `B${step + 1}`).join(
        ' ',
      ),
    },
    options: [option],
  }
  return gameFigure(game, { Picture })
}

function Picture({ state, play, isNarrow, isUntouched }: PictureProps<State>) {
  const { nodes, size, first, byzantine, names = letters } = state
  const [centre, spacing] = isNarrow ? [179, 70] : [352, 108]
  const columnOf = (id: number) => centre + spacing * (id - (nodes - 1) / 2)
  const shared = sharedNodes(state)
  return (
    <Canvas isNarrow={isNarrow} height={196} label={`Two quorums among ${nodes} nodes`}>
      {values.map((value) => {
        const side = value === 'A' ? -1 : 1
        const slide = (to: number) =>
          play(`${value}${Math.max(0, Math.min(nodes - size, Math.round(to)))}`)
        const text = `Quorum for ${names[value]}`
        return (
          <Moving key={value} x={columnOf(first[value] + (size - 1) / 2)} y={86}>
            <Target
              label={`${text}: move it`}
              onPress={() => slide((first[value] + 1) % (nodes - size + 1))}
              onDrop={(_, offset) => slide(first[value] + offset.x / spacing)}
              isHorizontal
            >
              <rect
                class={`quorum-frame tone-${value}`}
                x={2 - (size * spacing) / 2}
                y={8 * side - 46}
                width={size * spacing - 4}
                height={92}
                rx={12}
              />
              <Box
                x={0}
                y={66 * side}
                width={136}
                height={32}
                tone={value}
                fill="solid"
                text={text}
              />
            </Target>
          </Moving>
        )
      })}
      <g pointer-events="none">
        {Array.from({ length: nodes }, (_, id) => (
          <NodeCircle
            key={id}
            x={columnOf(id)}
            y={86}
            radius={23}
            tone={id === byzantine ? 'fault' : 'ink'}
            fill={shared.includes(id) || id === byzantine ? 'solid' : 'outline'}
            text={id}
          />
        ))}
      </g>
      {isUntouched && (
        <Label
          x={centre}
          y={186}
          kind="hint"
          text="Drag the pink frame to the right, or press it."
        />
      )}
    </Canvas>
  )
}
