import { percentText } from '@quorate/primitives/quantity'
import { rosenfeldProbability } from '@quorate/protocols/nakamoto/presentation/reversal-risk'
import { Choice } from '../../controls.tsx'
import { gameFigure, type PictureProps } from '../../kit/game-figure.tsx'
import { Box, Canvas, Label } from '../../kit/shapes.tsx'
import { Target } from '../../kit/targets.tsx'
import { percents, type RaceState, raceGame, waits } from './race-game.ts'
import { Branches, branchesHeight, RaceButton, RacePicture } from './race-picture.tsx'

const gameAt = (share: number) =>
  raceGame({
    title: 'You are Sam. Take Ann’s payment back.',
    offered: [
      'draw',
      'publish',
      'race',
      ...percents.map((percent) => `power${percent}`),
      ...waits.map((blocks) => `wait${blocks}`),
    ],
    first: () => ({ share, confirmations: 2, seed: 11 }),
    solution: { moves: 'race race wait6 race' },
  })

const barHeight = 50

function chanceText(chance: number): string {
  return percentText(chance, { significantDigits: chance < 0.01 ? 1 : 2 })
}

function Picture(props: PictureProps<RaceState>) {
  const { state, play, isNarrow, hasBegun } = props
  if (!hasBegun) return <RacePicture {...props} />
  const { share, confirmations } = state.race.config
  const [left, step, base] = isNarrow
    ? [30, 59.6, branchesHeight + 96]
    : [284, 78, branchesHeight + 74]
  return (
    <Canvas
      isNarrow={isNarrow}
      height={base + 38}
      label="The two branches, and Sam’s chance for each number of blocks that Ann waits for"
    >
      <Branches {...props} />
      <Label
        x={0}
        y={isNarrow ? branchesHeight + 12 : base - 2}
        anchor="start"
        kind="strong"
        text={
          isNarrow
            ? 'Sam’s chance, by the blocks Ann waits for'
            : 'Sam’s chance, by the number\nof blocks that Ann waits for'
        }
      />
      {waits.map((blocks, index) => {
        const [x, chance] = [left + step * index, rosenfeldProbability(share, blocks)]
        const height = Math.max(1, barHeight * chance)
        const isChosen = blocks === confirmations
        return (
          <g key={blocks}>
            <Box
              x={x}
              y={base - height / 2}
              width={36}
              height={height}
              tone="B"
              fill={isChosen ? 'solid' : 'tinted'}
            />
            <Label x={x} y={base - height - 10} kind="small" tone="B" text={chanceText(chance)} />
            <Target label={`Let Ann wait for ${blocks}`} onPress={() => play(`wait${blocks}`)}>
              <Box
                x={x}
                y={base + 21}
                width={48}
                height={30}
                fill={isChosen ? 'solid' : 'outline'}
                text={blocks}
              />
            </Target>
          </g>
        )
      })}
    </Canvas>
  )
}

function Actions(props: PictureProps<RaceState>) {
  return (
    <>
      <RaceButton {...props} />
      {props.hasBegun && (
        <div class="game-setting">
          Sam’s power
          <Choice
            label="Sam’s power"
            options={percents.map((percent) => `${percent}%`)}
            chosen={percents.indexOf(Math.round(100 * props.state.race.config.share))}
            onChoose={(index) => props.play(`power${percents[index]}`)}
          />
        </div>
      )}
    </>
  )
}

/** Races at a hash power and a number of confirmations that the reader chooses, with the odds of each. */
export const oddsRace = (firstShare: number) => gameFigure(gameAt(firstShare), { Picture, Actions })
