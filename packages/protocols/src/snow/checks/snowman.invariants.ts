import { blockText } from '@quorate/properties/chain/block-text'
import type { Checker, Invariant, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Poll } from '../polls.ts'
import { maxClockOffsetMicros } from '../snow.parameters.ts'
import { confidenceOf } from '../snowflake-tree.ts'
import { type Block, idOf } from '../snowman.messages.ts'
import { Snowman } from '../snowman.ts'
import { followsPolls, PollChecker, pollsAreValid, validPollsChecker } from './poll-checker.ts'

export const snowmanInvariants: readonly Invariant<Snowman>[] = [pollsAreValid]

export function snowmanCheckers(): Checker<Snowman>[] {
  const begin = ({ accepted }: Snowman): Runs => ({ accepted, polls: new Map() })
  return [
    validPollsChecker(),
    new PollChecker(followsPolls, begin, flawAfter),
    new BlocksAreValid(),
  ]
}

/** What the checker remembers about a node: its accepted block, and how many polls in a row each block has won. */
interface Runs {
  accepted: Block
  polls: Map<string, number>
}

function flawAfter({ number, answers }: Poll, node: Snowman, runs: Runs): string | undefined {
  const { alphaPreference, alphaConfidence, beta } = node.parameters
  const votes = new Map<Block, number>()
  for (const answer of answers) {
    const branch = branchOf(node, answer.choice, runs.accepted)
    for (const block of branch) votes.set(block, (votes.get(block) ?? 0) + answer.votes)
  }
  const won = [...votes].filter(([, count]) => count >= alphaConfidence).map(([{ id }]) => id)
  runs.polls = new Map(won.map((id) => [id, (runs.polls.get(id) ?? 0) + 1]))
  const who = `after poll ${number}, node ${node.host.self}`
  const early = branchOf(node, node.accepted.id, runs.accepted).find(
    ({ id }) => (runs.polls.get(id) ?? 0) < beta,
  )
  if (early)
    return `${who} accepted block ${blockText(early.id)} without ${beta} successful polls in a row`
  runs.accepted = node.accepted
  for (const instance of node.instances.values()) {
    const polls = runs.polls.get(instance.path) ?? 0
    if (confidenceOf(instance) <= polls) continue
    return `${who} has a confidence of ${confidenceOf(instance)} in block ${blockText(instance.path)}, which has won ${polls} polls in a row`
  }
  for (const [{ id, height, parent }, count] of votes) {
    // A block that conflicts with a decided prefix gets no votes, however many nodes name it.
    if (height > node.finalisedHeight && !isChoice(node, parent, id)) return undefined
    if (count >= alphaPreference && node.activeChain[height] !== id)
      return `${who} does not prefer block ${blockText(id)}, which had ${count} votes`
    if ((runs.polls.get(id) ?? 0) >= beta && height > node.finalisedHeight)
      return `${who} should have accepted block ${blockText(id)}`
  }
  return undefined
}

function isChoice({ instances }: Snowman, parent: string, id: string): boolean {
  return instances.get(parent)?.choices.includes(id) ?? false
}

/** The blocks after `base` up to this one, oldest first. Empty if it is unknown, or does not descend from `base`. */
function branchOf(node: Snowman, id: string, base: Block): Block[] {
  const branch: Block[] = []
  let block = node.blockOf(id)
  for (; block && block.height > base.height; block = node.blockOf(block.parent)) branch.push(block)
  return block?.id === base.id ? branch.reverse() : []
}

/** A correct node prefers only blocks that the proposer of their slot signed, in rising slots. */
class BlocksAreValid implements Checker<Snowman> {
  readonly property = 'blocks are valid'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly checked = new Set<string>([''])

  stepped(id: NodeId, node: Snowman, { event }: Moment): void {
    if (this.checked.has(node.preferredId)) return
    for (let block = node.preferred; block.height > 0 && !this.checked.has(block.id); ) {
      this.checked.add(block.id)
      const parent = node.blockOf(block.parent) as Block
      const flaw = flawOfBlock(node, parent, block)
      const message = `node ${id} prefers block ${blockText(block.id)} of slot ${block.slot}, ${flaw}`
      if (flaw)
        this.violation ??= { property: this.property, message, nodes: [id], events: [event] }
      block = parent
    }
  }
}

function flawOfBlock(node: Snowman, parent: Block, block: Block): string | undefined {
  const { id, height, slot, proposer } = block
  if (height !== parent.height + 1 || slot <= parent.slot) return 'which does not follow its parent'
  const earlyMicros = slot * node.parameters.slotMs * 1_000 - node.host.now()
  if (earlyMicros > 2 * maxClockOffsetMicros) return 'which is in the future'
  if (id !== idOf(block)) return 'whose content was changed'
  const entitled = Snowman.prototype.proposerOf.call(node, slot)
  return proposer === entitled
    ? undefined
    : `which belongs to node ${entitled} and not to node ${proposer}`
}
