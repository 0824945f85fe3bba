import { nakamotoMutants } from '@quorate/protocols/nakamoto/checks/nakamoto.mutants'
import { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import { Button } from '../../controls.tsx'
import { gameFigure, type PictureProps } from '../../kit/game-figure.tsx'
import { withPlantedBugs } from '../../kit/planted-bugs.ts'
import { nakamotoRules } from './nakamoto-rules.ts'
import { type RaceState, raceGame } from './race-game.ts'
import { RaceButton, RacePicture } from './race-picture.tsx'

const labels = { draw: 'Mine', forge: 'Forge a block', publish: 'Publish' }

const game = raceGame({
  title: 'Break it: undo a final payment',
  goal: 'You are Sam. Get Ann’s goods, and then make everybody switch to your branch.',
  offered: [...Object.keys(labels), 'race'],
  first: (switched) => ({
    share: switched.has('majority') ? 0.6 : 0.1,
    confirmations: 6,
    seed: 37,
    nodeClass: withPlantedBugs<Nakamoto>(Nakamoto, nakamotoMutants, switched),
    checksWork: !switched.has('work-not-checked'),
  }),
  rulesNote: 'With all of them on, about one attempt in 1,700 succeeds.',
  rules: nakamotoRules,
})

function Actions(props: PictureProps<RaceState>) {
  const moves = game.moves(props.state)
  return (
    <>
      {Object.entries(labels).map(([move, label]) => (
        <Button key={move} onClick={moves.includes(move) && (() => props.play(move))}>
          {label}
        </Button>
      ))}
      <RaceButton {...props} />
    </>
  )
}

export const breakIt = gameFigure(game, { Picture: RacePicture, Actions })
