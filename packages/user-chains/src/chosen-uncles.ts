import { type Block, type LinkedBlock, noBlocks } from './block.ts'
import type { MakerView, MiningPolicy } from './declaration.ts'
import { honestBlock } from './own-block.ts'
import type { Rules } from './rules.ts'

/** The values of the parameter `attackUncles`. */
export const uncleChoices = { onlyOwn: 1, none: 2, anyOwn: 3 } as const

/** How far the attacker looks back, and the most uncles that it cites if `valid` has no limit. */
const maxBlocks = 8

/** The uncles that the built-in attacker cites. */
export function chosenUncles(rules: Rules, choice: number): MiningPolicy['uncles'] {
  switch (choice) {
    case uncleChoices.onlyOwn:
      return (parent, { nowMs, children, receivedAtMs, maker }) => {
        const ownChildren = (block: Block) => children(block).filter((one) => one.maker === maker)
        const view = rules.viewAt(nowMs, { children: ownChildren, receivedAtMs })
        return rules.uncles(parent as LinkedBlock, view)
      }
    case uncleChoices.none:
      return () => noBlocks
    case uncleChoices.anyOwn:
      return (parent, view) => anyOwnBlocks(rules, parent as LinkedBlock, view)
    default:
      return undefined
  }
}

/** Cites the attacker's recent blocks as often as `valid` allows, even if they are on the chain or were cited before. */
function anyOwnBlocks(rules: Rules, parent: LinkedBlock, view: MakerView): readonly Block[] {
  const block = honestBlock(rules, parent, view.maker, view, 0.5)
  const honest = block.uncles
  const stampedView = rules.viewAt(block.timeMs, view)
  const recent = parent.latest(maxBlocks)
  const own = [...honest, ...recent, ...recent.flatMap(({ uncles }) => uncles)]
    .filter(({ maker }) => maker === view.maker)
    .sort((left, right) => right.height - left.height)
  const cited: LinkedBlock[] = []
  const cite = (uncle: LinkedBlock) => {
    block.uncles = [...cited, uncle]
    const isAccepted = cited.length < maxBlocks && rules.valid(block, stampedView)
    if (isAccepted) cited.push(uncle)
    return isAccepted
  }
  for (const uncle of own) while (cite(uncle));
  for (const uncle of honest) if (uncle.maker !== view.maker) cite(uncle)
  return cited.length > 0 ? cited : honest
}
