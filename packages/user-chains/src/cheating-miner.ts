import { coalitionOf, list, type NodeId, text, withFields } from '@quorate/protocol-api'
import { ProtocolError } from '@quorate/protocol-api/contract/protocol-error'
import { completeBlock, PolicyError, Race, respond } from './attacker.ts'
import type { ChainView, MiningPolicy } from './declaration.ts'
import { type ChainMessage, idOf, type NodeBlock, SealedBlock, sealedOf } from './messages.ts'
import type { Miner } from './miner.ts'
import { publish } from './relay.ts'
import { RuleError, type Rules } from './rules.ts'

/** The attacker as a node. Its honest side follows the public chain, while it mines on a branch of its own. */
export function cheatingMinerOf(
  honest: typeof Miner,
  policyOf: (rules: Rules) => MiningPolicy,
): typeof Miner {
  return class CheatingMiner extends withFields(honest, {
    /** The end of its branch; empty after a start. */
    tipId: text,
    secret: list(SealedBlock),
  }) {
    override get minesOn(): NodeBlock {
      return this.tipId === '' ? this.head : this.linked(this.tipId)
    }

    override blockOf(id: string): SealedBlock | undefined {
      return super.blockOf(id) ?? this.secret.find((block) => block.id === id)
    }

    override complete(block: NodeBlock, view: ChainView): void {
      // If a rule fails, the block stays as it was then, since that is the block to send.
      makesRuleFail(() => completeBlock(this.rules, policyOf(this.rules), block, view))
    }

    override onOwnBlock(block: NodeBlock): void {
      this.secret.push(sealedOf(block))
      this.act(block, true)
    }

    override receive(from: NodeId, message: ChainMessage): void {
      const [tip, known] = [this.minesOn, this.blocks.size]
      super.receive(from, message)
      if (this.blocks.size > known) this.act(tip, false)
    }

    act(tip: NodeBlock, foundByAttacker: boolean): void {
      if (!makesRuleFail(() => this.followPolicy(tip, foundByAttacker))) return
      publish(this, this.secret.splice(0))
      this.tipId = ''
      this.host.stopMining()
    }

    followPolicy(tip: NodeBlock, foundByAttacker: boolean): void {
      const branch = { tip, secret: this.secret.map(({ id }) => this.linked(id)) }
      const race = new Race(this.rules, branch, this.head, this.view(), foundByAttacker)
      const blocks = respond(policyOf(this.rules), race, branch)
      for (const block of blocks) if (this.connects(sealedOf(block))) this.storeIfValid(block)
      this.secret.splice(0, blocks.length)
      this.tipId = idOf(branch.tip)
      if (blocks.length > 0) (foundByAttacker ? publish : answer)(this, blocks.map(sealedOf))
      this.extend()
    }
  }
}

/**
 * An exception in a Byzantine node is no violation, and nobody would see it. So an attacker whose blocks make a rule
 * fail sends them to the honest nodes, and a mistake in a policy ends the run.
 */
function makesRuleFail(step: () => void): boolean {
  try {
    step()
    return false
  } catch (error) {
    if (error instanceof PolicyError) throw new ProtocolError(error.message)
    if (error instanceof RuleError) return true
    throw error
  }
}

/** Long enough for an honest block to arrive first on a local network, and short beside a block interval. */
const lateMicros = 2_000

/** Publishes blocks in answer to an honest one, so quickly that the share γ of the peers hear the answer first. */
function answer(node: Miner, blocks: SealedBlock[]): void {
  const { host } = node
  const gamma = node.rules.parameters.attackGamma as number
  if (gamma === 0) return publish(node, blocks)
  // The miner of the honest block cannot be won, so the others must make up for it.
  const odds = (gamma * host.peers.length) / Math.max(1, host.peers.length - 1)
  const { deliverAfter } = coalitionOf<ChainMessage>(host)
  for (const peer of host.peers)
    deliverAfter(peer, { kind: 'publish', blocks }, host.random() < odds ? 0 : lateMicros)
}
