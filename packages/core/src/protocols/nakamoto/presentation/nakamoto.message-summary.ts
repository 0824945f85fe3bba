import type { MessageSummary } from '../../../model/index.ts'
import type { NakamotoMessage } from '../nakamoto.messages.ts'
import { blockName } from './block-name.ts'

/** Summarises a message between miners. */
export function nakamotoMessageSummary(given: unknown): MessageSummary {
  const message = given as NakamotoMessage
  switch (message.kind) {
    case 'hello':
      return { sense: 'beat', text: `says hello: its chain ends in ${blockName(message.tip.id)}` }
    case 'getHeaders':
      return { sense: 'asks', text: 'asks which blocks it lacks' }
    case 'headers': {
      const last = message.headers.at(-1)
      return {
        sense: 'gives',
        text: last ? `has block ${blockName(last.id)}` : 'has no more blocks',
      }
    }
    case 'sendCompact':
      return {
        sense: 'asks',
        text: `${message.push ? 'wants' : 'no longer wants'} new blocks at once`,
      }
    case 'getData':
      return { sense: 'asks', text: `asks for ${message.blocks.map(blockName).join(', ')}` }
    case 'block':
      return { sense: 'carries', text: `sends block ${blockName(message.block.id)}` }
    case 'compactBlock':
      return { sense: 'carries', text: `sends block ${blockName(message.compact.header.id)}` }
    case 'getBlockTransactions':
      return { sense: 'asks', text: `asks for payments of block ${blockName(message.block)}` }
    case 'blockTransactions':
      return { sense: 'carries', text: `sends payments of block ${blockName(message.block)}` }
    case 'notFound':
      return { sense: 'answers', text: 'does not have these blocks' }
    case 'inventory':
      return { sense: 'gives', text: `has ${payments(message.transactions.length)}` }
    case 'getTransactions':
      return { sense: 'asks', text: `asks for ${payments(message.transactions.length)}` }
    case 'transaction':
      return { sense: 'carries', text: 'passes on a payment' }
  }
}

function payments(count: number): string {
  return count === 1 ? 'a payment' : `${count} payments`
}
