import { Transaction } from '@quorate/bitcoin-rules/transaction'
import type { NodeId } from '@quorate/protocol-api'
import type { Message } from '../../nakamoto.messages.ts'
import { Nakamoto } from '../../nakamoto.ts'

/**
 * Relays transactions with an added witness, which neither the txid nor the signatures cover. It sends
 * them unsolicited, so that peers see the malleated copy before the original. A miner that accepts one
 * mines blocks that no other node accepts.
 */
export class MalleatedTransactions extends Nakamoto {
  override receiveTransaction(from: NodeId, message: Message<'transaction'>): void {
    const transaction = withWitness(message.transaction)
    for (const to of this.host.peers)
      this.host.sendEagerly(to, { kind: 'transaction', transaction })
    super.receiveTransaction(from, message)
  }
}

/** A copy with the same txid and an unexpected witness. */
export function withWitness({ version, inputs, outputs, lockTime }: Transaction): Transaction {
  const witnessed = inputs.map((input) => ({ ...input, witness: [Uint8Array.of(1)] }))
  return new Transaction({ version, inputs: witnessed, outputs, lockTime })
}
