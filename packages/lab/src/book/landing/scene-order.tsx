import type { Game } from '../kit/game.ts'
import { gameFigure, type PictureProps } from '../kit/game-figure.tsx'
import { Canvas, Label, Line, Person, Pill } from '../kit/shapes.tsx'
import { Moving, Target } from '../kit/targets.tsx'
import type { Value } from '../kit/values.ts'
import { otherPayment, payees } from './payees.ts'
import { BankCopy, copyHeight } from './payments.tsx'

export interface State {
  /** The payment that reached Tokyo first. */
  first: Value | undefined
}

const game: Game<State> = {
  title: 'You are the network. Deliver the payments.',
  start: () => ({ first: undefined }),
  moves: ({ first }) => (first ? [] : ['A', 'B']),
  play(state, move) {
    state.first = move as Value
  },
  narration: ({ first }) =>
    first === undefined
      ? 'London got {A:Ann’s payment} first. Which one will Tokyo get first?'
      : first === 'A'
        ? 'Both copies paid {A:Ann}, so they agree. That was pure chance. Go back, and **try the other order**.'
        : '**You turned $100 into $200.** London paid {A:Ann}, and Tokyo paid {B:Ben}. Neither copy made a mistake. They only saw the payments in a different order.',
  isWon: ({ first }) => first === 'B',
  solution: { moves: 'B' },
}

const copyTop = 146
const layouts = {
  wide: {
    width: 704,
    copyWidth: 310,
    pills: { A: { x: 600, y: 48 }, B: { x: 480, y: 92 } },
    hint: { x: 398, y: 98 },
  },
  narrow: {
    width: 358,
    copyWidth: 164,
    pills: { A: { x: 298, y: 50 }, B: { x: 250, y: 96 } },
    hint: { x: 358, y: 2 },
  },
}

function Picture({ state: { first }, play, isNarrow }: PictureProps<State>) {
  const { width, copyWidth, pills, hint } = isNarrow ? layouts.narrow : layouts.wide
  const sam = { x: width / 2, y: 24 }
  const wire = (value: Value, side: number, isDelivered: boolean) => {
    const x = sam.x + side * (width / 2 - (value === 'A' ? 0.25 : 0.75) * copyWidth)
    const from = { x: sam.x + side * 26, y: value === 'A' ? 14 : 32 }
    return (
      <Line
        from={from}
        via={{ x, y: from.y }}
        to={{ x, y: copyTop - 4 }}
        tone={value}
        isDotted={!isDelivered}
        hasArrow
      />
    )
  }
  return (
    <Canvas
      isNarrow={isNarrow}
      height={copyTop + copyHeight}
      label="Sam’s two payments, and the bank’s two copies"
    >
      {(['A', 'B'] as const).map((value) => (
        <g key={value}>
          {wire(value, -1, true)}
          {wire(value, 1, first !== undefined)}
        </g>
      ))}
      <Person {...sam} name="Sam" />
      <BankCopy x={0} y={copyTop} width={copyWidth} city="London" first="A" />
      <BankCopy x={width - copyWidth} y={copyTop} width={copyWidth} city="Tokyo" first={first} />
      {first ? (
        <Label
          x={sam.x}
          y={copyTop + 100}
          kind="large"
          tone={first === 'A' ? 'ink' : 'violation'}
          text={first === 'A' ? '=' : '≠'}
        />
      ) : (
        <Label
          {...hint}
          anchor="end"
          kind="hint"
          text={`Drag one${isNarrow ? ' ' : '\n'}to Tokyo.`}
        />
      )}
      {first === undefined &&
        (['A', 'B'] as const).map((value) => (
          <Moving key={value} {...pills[value]} from={sam}>
            <Target
              label={`Deliver “$100 to ${payees[value]}” before ${payees[otherPayment(value)]}’s payment`}
              onPress={() => play(value)}
              onDrop={({ x, y }) => x > sam.x && y > copyTop - 24 && play(value)}
            >
              <Pill x={0} y={0} tone={value} text={`$100 to ${payees[value]}`} />
            </Target>
          </Moving>
        ))}
    </Canvas>
  )
}

export const sceneOrder = gameFigure(game, { Picture })
