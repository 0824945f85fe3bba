import { expect, test } from 'vitest'
import { submitResponse } from '../wire/submit-messages.ts'
import type { Channel } from './channel.ts'
import { UnknownOutcomeError } from './client-errors.ts'
import { submitTransaction } from './submit.ts'

type Response = Parameters<typeof submitResponse.encode>[0]

/** Gives the answers in turn. With real nodes, one would have to be killed within the right millisecond. */
function channelWith(answers: (Response | 'node lost')[]): Channel {
  const call: Channel['call'] = async ({ onUnknownAttempt }) => {
    for (; answers[0] === 'node lost'; answers.shift()) onUnknownAttempt?.()
    return submitResponse.encode(answers.shift() as Response)
  }
  return { call } as Channel
}

const block = { id: 'a', height: 1 }

test('a transaction is no repeat if a lost node may have relayed it for this very call', async () => {
  const known = { block, wasKnown: true }
  expect(await submitTransaction(channelWith([known]), 'pay', {})).toHaveProperty('isRepeat')
  const receipt = await submitTransaction(channelWith(['node lost', known]), 'pay', {})
  expect(receipt).toEqual({ block, isFinal: false })
})

test('the outcome is unknown if one node has included a transaction and another refuses it', async () => {
  const channel = channelWith([{ block }, 'node lost', { refusal: 'bob has only 0' }])
  await expect(submitTransaction(channel, 'pay', { awaits: 'final' })).rejects.toThrow(
    UnknownOutcomeError,
  )
})
