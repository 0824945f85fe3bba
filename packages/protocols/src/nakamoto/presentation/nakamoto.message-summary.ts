import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import type { MessageSummary } from '@quorate/protocol-api'
import type { NakamotoMessage } from '../nakamoto.messages.ts'

/** Summarises a message between miners. */
export function nakamotoMessageSummary(given: unknown): MessageSummary {
  const message = given as NakamotoMessage
  switch (message.kind) {
    case 'hello':
      return { kind: 'heartbeat', text: `says hello: its tip is ${blockName(message.tip.id)}` }
    case 'getHeaders':
      return { kind: 'request', text: 'asks for headers' }
    case 'headers': {
      const last = message.headers.at(-1)
      return {
        kind: 'vote',
        text: last ? `has block ${blockName(last.id)}` : 'has no more blocks',
      }
    }
    case 'sendCompact':
      return {
        kind: 'request',
        text: `${message.push ? 'wants' : 'no longer wants'} new blocks pushed`,
      }
    case 'getData':
      return { kind: 'request', text: `asks for ${message.blocks.map(blockName).join(', ')}` }
    case 'block':
      return { kind: 'data', text: `sends block ${blockName(message.block.id)}` }
    case 'compactBlock':
      return { kind: 'data', text: `sends block ${blockName(message.compact.header.id)}` }
    case 'getBlockTransactions':
      return { kind: 'request', text: `asks for transactions of block ${blockName(message.block)}` }
    case 'blockTransactions':
      return { kind: 'data', text: `sends transactions of block ${blockName(message.block)}` }
    case 'notFound':
      return { kind: 'response', text: 'does not have these blocks' }
    case 'inventory':
      return { kind: 'vote', text: `has ${transactions(message.transactions.length)}` }
    case 'getTransactions':
      return { kind: 'request', text: `asks for ${transactions(message.transactions.length)}` }
    case 'transaction':
      return { kind: 'data', text: 'relays a transaction' }
  }
}

function transactions(count: number): string {
  return count === 1 ? 'a transaction' : `${count} transactions`
}

/** A short name for a block: the first digits of its hash after the leading zeros, such as `4e77`. */
export function blockName(id: Identifier): string {
  return id.replace(/^0+/, '').slice(0, 4)
}
