import { Random } from '@quorate/primitives/random'
import { type Action, allActions } from '../network/actions.ts'

/** A kind that is listed more often is drawn more often. */
const kinds = 'pay pay pay wait wait wait cut cut heal off off on on on cheat'.split(' ')

/** Like a link that somebody has written by hand, the actions include some that the page would not offer. */
export function randomActions(seed: number, count: number): Action[] {
  const random = new Random(seed)
  return Array.from({ length: count }, () => {
    const kind = random.pick(kinds)
    return random.pick(allActions.filter((action) => action.kind === kind))
  })
}
