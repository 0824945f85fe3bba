import { durable, int, microsPerMillisecond, toHex, withFields } from '@quorate/protocol-api'
import { type ChainRecord, digestOf, SealedBlock } from './messages.ts'
import { type ChainTimer, RulesNode } from './rules-node.ts'

/** A node of a signed chain. */
export class Signer extends withFields(RulesNode, {
  /** The timestamp of the block that it signed last. */
  signedMs: durable(int),
  /** The timestamp of the block that it will sign when the timer fires. */
  dueMs: int,
}) {
  override extend(): void {
    const { host } = this
    // A clock that is set back must not give the node the same turn twice.
    const view = this.view(Math.max(this.nowMs, this.signedMs))
    const dueMs = this.rules.signAtMs(this.head, view, host.self, () => host.random())
    this.dueMs = dueMs ?? 0
    if (dueMs === undefined) host.cancelTimer('sign')
    else host.setTimer('sign', Math.max(0, dueMs * microsPerMillisecond - host.now()))
  }

  override timeout(timer: ChainTimer): void {
    if (timer !== 'sign') return super.timeout(timer)
    const { head, host, rules, dueMs } = this
    const block = rules.newBlock(head, host.self, dueMs, 0.5)
    block.uncles = rules.uncles(head, this.view())
    const content = this.contentOf(block)
    const digest = digestOf(content)
    this.record({ kind: 'signed', timeMs: dueMs })
    this.made(SealedBlock({ id: toHex(digest), ...content, seal: host.sign(digest) }))
  }

  override apply(record: ChainRecord): void {
    if (record.kind === 'signed') this.signedMs = record.timeMs
    else super.apply(record)
  }

  override isSealed(block: SealedBlock): boolean {
    const digest = digestOf(block)
    return block.id === toHex(digest) && this.host.verify(block.maker, digest, block.seal)
  }
}
