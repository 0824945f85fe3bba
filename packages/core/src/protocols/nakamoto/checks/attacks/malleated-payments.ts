import { Transaction } from '../../../../bitcoin-rules/transaction.ts'
import type { NodeId } from '../../../../model/index.ts'
import type { Message } from '../../nakamoto.messages.ts'
import { Nakamoto } from '../../nakamoto.ts'

/**
 * Passes payments on with a witness added, which neither their names nor their signatures cover. It
 * sends them unasked, so that its peers meet the bad copy before the good one. A miner that takes
 * one makes blocks that no other node takes.
 */
export class MalleatedPayments extends Nakamoto {
  override receiveTransaction(from: NodeId, message: Message<'transaction'>): void {
    const transaction = withWitness(message.transaction)
    for (const to of this.host.peers)
      this.host.sendEagerly(to, { kind: 'transaction', transaction })
    super.receiveTransaction(from, message)
  }
}

/** The same payment by the same name, with a witness that nothing asks for. */
export function withWitness({ version, inputs, outputs, lockTime }: Transaction): Transaction {
  const witnessed = inputs.map((input) => ({ ...input, witness: [Uint8Array.of(1)] }))
  return new Transaction({ version, inputs: witnessed, outputs, lockTime })
}
