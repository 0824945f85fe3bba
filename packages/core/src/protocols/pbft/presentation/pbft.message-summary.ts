import { batchCell } from '../../../machines/command-cell.ts'
import type { MessageSummary } from '../../../model/index.ts'
import type { PbftMessage } from '../pbft.messages.ts'

/** Summarises a PBFT message. */
export function pbftMessageSummary(given: unknown): MessageSummary {
  const message = given as PbftMessage
  switch (message.kind) {
    case 'prePrepare': {
      const { view, sequence } = message.prePrepare
      const text = `proposes ${batchCell(message.batch.requests)} as number ${sequence}`
      return { sense: 'carries', period: view + 1, text }
    }
    case 'prepare': {
      const text = `accepts the proposal for number ${message.sequence}`
      return { sense: 'gives', period: message.view + 1, text }
    }
    case 'commit': {
      const text = `is prepared to execute number ${message.sequence}`
      return { sense: 'gives', period: message.view + 1, text }
    }
    case 'checkpoint':
      return { sense: 'answers', text: `has this state after number ${message.sequence}` }
    case 'viewChange': {
      const { view } = message.viewChange
      return {
        sense: 'asks',
        period: view + 1,
        text: `wants view ${view}, and tells what it prepared`,
      }
    }
    case 'newView': {
      const { view } = message.newView
      return { sense: 'carries', period: view + 1, text: `begins view ${view}, as a quorum wants` }
    }
    case 'request':
      return { sense: 'carries', text: 'passes on what a client asks' }
    case 'status': {
      const text = `has executed all up to number ${message.executed}`
      return { sense: 'beat', period: message.view + 1, text }
    }
    case 'batch':
      return { sense: 'carries', text: `sends what number ${message.sequence} stands for` }
    case 'committed':
      return {
        sense: 'carries',
        text: `proves that number ${message.certificate.sequence} is final`,
      }
    case 'stable': {
      const text = `proves that a quorum has executed number ${message.certificate.sequence}`
      return { sense: 'carries', text }
    }
    case 'fetchState':
      return { sense: 'asks', text: `asks for the state after number ${message.sequence}` }
    case 'stateParts':
    case 'statePart':
      return { sense: 'carries', text: `sends of the state after number ${message.sequence}` }
  }
}
