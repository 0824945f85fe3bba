import type { MessageSummary } from '@quorate/protocol-api'
import { batchCell } from '@quorate/state-machines/command-cell'
import type { HotStuffMessage } from '../hotstuff.messages.ts'

/** Summarises a HotStuff message. */
export function hotStuffMessageSummary(given: unknown): MessageSummary {
  const message = given as HotStuffMessage
  switch (message.kind) {
    case 'generic': {
      const { justify, requests, view } = message.block
      const text = `proposes ${batchCell(requests)} in view ${view}, on the block of view ${justify.view}`
      return { kind: 'data', period: view, text }
    }
    case 'vote': {
      const text = `votes for the block of view ${message.view}`
      return { kind: 'vote', period: message.view, text }
    }
    case 'newView':
      return {
        kind: 'request',
        period: message.view,
        text: `has timed out in view ${message.view}`,
      }
    case 'sync': {
      const { view } = message.justify
      return {
        kind: 'response',
        period: view,
        text: `has a certificate for the block of view ${view}`,
      }
    }
    case 'fetch':
      return { kind: 'request', text: `asks for the block of view ${message.view}` }
    case 'blocks':
      return { kind: 'data', text: 'sends missing blocks' }
    case 'snapshot':
      return { kind: 'data', text: `sends the state after block ${message.checkpoint.height}` }
    case 'checkpointVote':
      return { kind: 'vote', text: `signs its state after block ${message.height}` }
    case 'stable':
      return { kind: 'data', text: `proves the state after block ${message.height}` }
  }
}
