import { expect, test } from 'vitest'
import type { Operation } from '../history/operations.ts'
import type { Json } from '../messages/json.ts'
import { idsOf, mentions } from './evidence-ids.ts'

function operationOf(request: Json, reply: Json): Operation {
  const event = { f: 'call', index: 0, timeMicros: 0, process: 0, node: 'n1' }
  return {
    invocation: { ...event, type: 'invoke', value: request },
    completion: { ...event, type: 'ok', value: reply },
  }
}

const jobs = Array.from({ length: 9 }, (_, i) => `job${i}`)
const added = jobs.map((id, i) => operationOf({ id, queue: 'mail', attempt: i }, 'queued'))

test('an id is a value that few operations have, whatever the message says', () => {
  const listed = operationOf({}, jobs)
  expect(idsOf([added[2]!, listed], [...added, listed], 'wrong')).toEqual(['job2'])
})

test('of a long list, it is the value that the message quotes, or else one that is repeated', () => {
  const listed = operationOf({}, [...jobs, 'job4'])
  expect(idsOf([listed], [...added, listed], 'job7?')).toEqual(['job7'])
  expect(idsOf([listed], [...added, listed], 'wrong')).toEqual(['job4'])
})

test('only a whole word mentions an id', () => {
  const texts = ['GET /jobs/job2?x', 'lock:job2', 'job24', 'myjob2', '[job1, job2…']
  expect(texts.filter((text) => mentions(text, 'job2'))).toEqual(texts.slice(0, 2))
})
