import type { RequestId } from '@quorate/protocol-api'
import { type Command, Entry, type EntryContent } from './raft.messages.ts'
import type { Raft } from './raft.ts'
import { answerCommitted } from './sessions.ts'

/**
 * A configuration identifies servers by number. Real hosts must also agree on each server's address, so the
 * log carries an address book, which is opaque to Raft. If two books have the same version, the first wins.
 */
export function proposeAddressBook(
  raft: Raft,
  { book }: Command<'addressBook'>,
  request: RequestId,
): void {
  const content = { kind: 'addressBook', book, request } as const
  raft.append(raft.lastIndex + 1, [Entry({ term: raft.currentTerm, content })])
  raft.replicate()
}

export function applyAddressBook(
  raft: Raft,
  term: number,
  { book, request }: Extract<EntryContent, { kind: 'addressBook' }>,
): void {
  if (book.version === (raft.addressBook?.version ?? 0) + 1) {
    raft.addressBook = book
    answerCommitted(raft, term, request, new Uint8Array(0))
  } else if (term === raft.ledTerm) raft.refuse(request, 'address book changed')
}
