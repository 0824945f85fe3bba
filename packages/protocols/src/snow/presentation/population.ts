import type {
  Choice,
  Opinion,
  PopulationItem,
} from '@quorate/protocol-api/contract/pictures/population'
import type { PollingNode } from '../polls.ts'

/** @param choiceOf undefined for an answer that counted for nothing */
export function populationItems(
  { lastPoll, parameters }: PollingNode,
  opinion: Omit<Opinion, 'key' | 'kind' | 'needed'>,
  choiceOf: (choice: string) => Choice | undefined,
): PopulationItem[] {
  const votes = (lastPoll?.answers ?? []).map(({ node, votes, choice }) => ({
    node,
    votes,
    choice: choiceOf(choice),
  }))
  return [
    { key: 'opinion', kind: 'opinion', ...opinion, needed: parameters.beta },
    { key: 'sample', kind: 'sample', quorum: parameters.alphaConfidence, votes },
  ]
}
