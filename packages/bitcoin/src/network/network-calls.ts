import { decodeTransaction, encodeTransaction } from '@quorate/bitcoin-rules'
import { fromHex, toHex } from '@quorate/protocol-api'
import type { Participant } from './participant.ts'

/** What `NetworkClient` can ask of a node. Arguments and results are JSON. */
export function networkCalls(participant: Participant) {
  const { node } = participant
  return {
    status: () => participant.status(),
    balances: () => participant.balances(),
    balance: (address: string) => participant.balance(address),
    payment: (id: string) => participant.payment(id),
    paymentOf: (formKey: string) => participant.paymentOf(formKey),
    blockAt: (height: number) => node.blockAt(height)?.id,
    draft: async (payerPublicKey: string, address: string, satoshis: number) => {
      const draft = await participant.draft(fromHex(payerPublicKey), address, satoshis)
      const inputValues = node.spentBy(draft).map(({ value }) => value)
      return { hex: toHex(encodeTransaction(draft)), inputValues }
    },
    accept: (hex: string, formKey: string | null) =>
      participant.accept(decodeTransaction(fromHex(hex)), formKey ?? undefined),
  }
}

export type NetworkCalls = ReturnType<typeof networkCalls>

export interface CallAnswer {
  readonly result?: unknown
  readonly error?: { readonly name: string; readonly message: string }
}
