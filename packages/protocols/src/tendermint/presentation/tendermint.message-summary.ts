import type { MessageSummary } from '@quorate/protocol-api'
import { batchCell } from '@quorate/state-machines/command-cell'
import type { TendermintMessage } from '../tendermint.messages.ts'

/** Summarises a Tendermint message. */
export function tendermintMessageSummary(given: unknown): MessageSummary {
  const message = given as TendermintMessage
  switch (message.kind) {
    case 'proposal': {
      const { height, round, value } = message.proposal
      const text = `proposes ${batchCell(value.requests)} for height ${height}, round ${round}`
      return { kind: 'data', period: height + 1, text }
    }
    case 'vote': {
      const { height, id, round, type } = message.vote
      const what = id === undefined ? 'nil' : 'for the block'
      return {
        kind: 'vote',
        period: height + 1,
        text: `${type}s ${what} at height ${height}, round ${round}`,
      }
    }
    case 'status':
      return {
        kind: 'heartbeat',
        period: message.height + 1,
        text: `is at height ${message.height}`,
      }
    case 'votes':
      return { kind: 'data', text: 'relays other validators’ votes' }
    case 'certificate': {
      const { height, round, type } = message.certificate
      return {
        kind: 'data',
        period: height + 1,
        text: `shows a quorum of ${type}s of round ${round}`,
      }
    }
    case 'commits':
      return { kind: 'data', text: 'sends decided blocks, with their proof' }
    case 'snapshot':
      return { kind: 'data', text: `sends the state before height ${message.snapshot.height}` }
  }
}
