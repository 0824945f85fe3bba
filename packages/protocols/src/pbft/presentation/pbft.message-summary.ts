import type { MessageSummary } from '@quorate/protocol-api'
import { batchCell } from '@quorate/state-machines/command-cell'
import type { PbftMessage } from '../pbft.messages.ts'

/** Summarises a PBFT message. */
export function pbftMessageSummary(given: unknown): MessageSummary {
  const message = given as PbftMessage
  switch (message.kind) {
    case 'prePrepare': {
      const { view, sequence } = message.prePrepare
      const text = `proposes ${batchCell(message.batch.requests)} as sequence number ${sequence}`
      return { kind: 'data', period: view + 1, text }
    }
    case 'prepare': {
      const text = `accepts the proposal for sequence number ${message.sequence}`
      return { kind: 'vote', period: message.view + 1, text }
    }
    case 'commit': {
      const text = `is prepared to execute sequence number ${message.sequence}`
      return { kind: 'vote', period: message.view + 1, text }
    }
    case 'checkpoint':
      return { kind: 'response', text: `has a checkpoint at sequence number ${message.sequence}` }
    case 'viewChange': {
      const { view } = message.viewChange
      return {
        kind: 'request',
        period: view + 1,
        text: `requests view ${view}, and reports what it has prepared`,
      }
    }
    case 'newView': {
      const { view } = message.newView
      return { kind: 'data', period: view + 1, text: `starts view ${view}` }
    }
    case 'request':
      return { kind: 'data', text: 'forwards a client request' }
    case 'status': {
      const text = `has executed up to sequence number ${message.executed}`
      return { kind: 'heartbeat', period: message.view + 1, text }
    }
    case 'batch':
      return { kind: 'data', text: `sends the batch with sequence number ${message.sequence}` }
    case 'committed':
      return {
        kind: 'data',
        text: `proves that sequence number ${message.certificate.sequence} is committed`,
      }
    case 'stable': {
      const text = `proves that a quorum has executed sequence number ${message.certificate.sequence}`
      return { kind: 'data', text }
    }
    case 'fetchState':
      return { kind: 'request', text: `asks for the state at sequence number ${message.sequence}` }
    case 'stateParts':
    case 'statePart':
      return {
        kind: 'data',
        text: `sends part of the state at sequence number ${message.sequence}`,
      }
  }
}
