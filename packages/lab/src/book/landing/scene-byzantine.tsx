import {
  disagree,
  type EquivocationState,
  equivocation,
  isSplit,
  nameAt,
  waitingBackups,
} from '../games/pbft/equivocation.ts'
import { EquivocationPicture } from '../games/pbft/equivocation-picture.tsx'
import { verdict } from '../kit/game.ts'
import { gameFigure } from '../kit/game-figure.tsx'
import { payees } from './payees.ts'

const { viewers: _, ...pbft } = equivocation({
  title: 'You lead, and you lie. Get both payments made.',
  goal: 'You may sign for both {A:Ann} and {B:Ben}. An honest backup signs only for the one that you sent it.',
  names: payees,
  verb: 'pays',
})

/** The scene is about the size of a quorum. So the reader only chooses proposals, and signs every commit message unasked. */
const game: typeof pbft = {
  ...pbft,
  moves: ({ replicas }) => replicas.correct.map((id) => `switch${id}`),
  play(state, move) {
    pbft.play(state, move)
    for (const id of waitingBackups(state)) pbft.play(state, `sign${id}`)
  },
  narration,
  verdicts: (state) => [
    verdict('Only one payment is made', disagree(state) && 'Both payments are made'),
  ],
  solution: { options: ['accomplice'], moves: 'switch3' },
}

function narration(state: EquivocationState): string {
  if (state.lastMove === undefined) return pbft.narration(state, undefined)
  if (disagree(state))
    return 'You and your accomplice both signed twice. **Two Byzantine nodes of four are one too many.**'
  if (!isSplit(state))
    return `You tell every backup the same. Each collects three signatures, and pays ${nameAt(state, 1)}.`
  return 'Two payments need six signatures. **There are only five:** {fault:your two}, and one per backup. Alone, you cannot win.'
}

export const sceneByzantine = gameFigure(game, {
  Picture: (props) => <EquivocationPicture {...props} endsAtPrepare />,
})
