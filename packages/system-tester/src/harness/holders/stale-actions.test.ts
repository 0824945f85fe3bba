import { expect, test } from 'vitest'
import type { ReportedHolder } from './holder-records.ts'
import { StaleActions } from './stale-actions.ts'

const holderOf = (host: string, name: string): ReportedHolder => ({
  host,
  name,
  isLeader: false,
  token: undefined,
  acquired: { position: 0, micros: 0, event: 0 },
})

test('each kind of lock needs a stale action of its own', () => {
  const actions = new StaleActions()
  const names = ['report', 'order-17', 'order-18', 'job:829d95f1-5a3c-4e0b-9d1f-0c6a7b3de2b9']
  for (const name of names) actions.acquired(holderOf('n1', name))
  actions.acquired(holderOf('n2', 'order-18'))
  for (const holder of names.map((name) => holderOf('n1', name)))
    if (actions.isReplaced(holder)) actions.refused(holder)
  expect(Object.fromEntries(actions.counts)).toEqual({ report: 0, 'order-*': 1, 'job:*': 0 })
  expect(names.map((name) => actions.acting(holderOf('n1', name)))).toEqual([
    true,
    false,
    false,
    true,
  ])
})
