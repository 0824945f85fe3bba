import { type Infer, natural, struct } from '@quorate/protocol-api'

/** An entry of the replicated log. In Multi-Paxos, these are a slot and a ballot. */
export const EntryId = struct({ index: natural, term: natural })
export type EntryId = Infer<typeof EntryId>
