import { batchCell } from '../../../machines/command-cell.ts'
import type { MessageSummary } from '../../../model/index.ts'
import type { PbftMessage } from '../pbft.messages.ts'

/** Summarises a PBFT message. */
export function pbftMessageSummary(given: unknown): MessageSummary {
  const message = given as PbftMessage
  switch (message.kind) {
    case 'prePrepare': {
      const { view, sequence } = message.prePrepare
      const text = `proposes ${batchCell(message.batch.requests)} as sequence number ${sequence}`
      return { sense: 'carries', period: view + 1, text }
    }
    case 'prepare': {
      const text = `accepts the proposal for sequence number ${message.sequence}`
      return { sense: 'gives', period: message.view + 1, text }
    }
    case 'commit': {
      const text = `is prepared to execute sequence number ${message.sequence}`
      return { sense: 'gives', period: message.view + 1, text }
    }
    case 'checkpoint':
      return { sense: 'answers', text: `has a checkpoint at sequence number ${message.sequence}` }
    case 'viewChange': {
      const { view } = message.viewChange
      return {
        sense: 'asks',
        period: view + 1,
        text: `requests view ${view}, and reports what it has prepared`,
      }
    }
    case 'newView': {
      const { view } = message.newView
      return { sense: 'carries', period: view + 1, text: `starts view ${view}` }
    }
    case 'request':
      return { sense: 'carries', text: 'forwards a client request' }
    case 'status': {
      const text = `has executed up to sequence number ${message.executed}`
      return { sense: 'beat', period: message.view + 1, text }
    }
    case 'batch':
      return { sense: 'carries', text: `sends the batch with sequence number ${message.sequence}` }
    case 'committed':
      return {
        sense: 'carries',
        text: `proves that sequence number ${message.certificate.sequence} is committed`,
      }
    case 'stable': {
      const text = `proves that a quorum has executed sequence number ${message.certificate.sequence}`
      return { sense: 'carries', text }
    }
    case 'fetchState':
      return { sense: 'asks', text: `asks for the state at sequence number ${message.sequence}` }
    case 'stateParts':
    case 'statePart':
      return {
        sense: 'carries',
        text: `sends part of the state at sequence number ${message.sequence}`,
      }
  }
}
