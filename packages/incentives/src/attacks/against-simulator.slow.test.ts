import type { ChainRules } from '@quorate/user-chains/declaration'
import { testAgainstSimulator } from './testing/against-simulator.ts'

const uncles: ChainRules = {
  uncles: (parent, { children }) =>
    children(parent.parent).filter((one) => parent.height > 0 && one !== parent),
  reward: (block) => [
    [block.maker, 1],
    ...block.uncles.map(({ maker }) => [maker, 0.875] as const),
  ],
}

testAgainstSimulator([['citing only its own uncles', uncles, { attackUncles: 1 }, 0]])
