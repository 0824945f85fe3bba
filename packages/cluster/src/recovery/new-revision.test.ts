import { EtcdStore } from '@quorate/state-machines/etcd'
import { joinPieces } from '@quorate/state-machines/pieces'
import { expect, onTestFinished, test, vi } from 'vitest'
import { raiseRevision } from './new-revision.ts'

function setClock(time: string): void {
  vi.useFakeTimers({ toFake: ['Date'], now: new Date(time) })
  onTestFinished(() => void vi.useRealTimers())
}

test('each restore begins above the earlier ones, whichever backup it has', () => {
  const backup = [...new EtcdStore().pieces()]
  setClock('2030-01-01T00:00:00Z')
  const first = raiseRevision(backup, 'auto')
  setClock('2030-01-01T00:00:01Z')
  const ofFirst = raiseRevision(first.snapshot, 'auto')
  setClock('2030-01-01T00:00:02Z')
  const again = raiseRevision(backup, 'auto')
  expect([ofFirst.revision - first.revision, again.revision - ofFirst.revision]).toEqual([1e5, 1e5])
  const store = new EtcdStore()
  store.restore(joinPieces(again.snapshot))
  expect([store.revision, store.history.compacted]).toEqual([again.revision, again.revision])
})

test('a clock that is behind the data is refused, and a number is not', () => {
  setClock('2030-01-01T00:00:00Z')
  const { snapshot, revision } = raiseRevision(new EtcdStore().pieces(), 'auto')
  setClock('1970-01-01T00:00:00Z')
  expect(() => raiseRevision(snapshot, 'auto')).toThrow("ahead of this machine's clock")
  expect(raiseRevision(snapshot, 5).revision).toBe(revision + 5)
})

test('a new revision has at most 14 digits until 2051', () => {
  setClock('2051-01-01T00:00:00Z')
  expect(raiseRevision(new EtcdStore().pieces(), 'auto').revision).toBeLessThan(1e14)
})

test('data with 15 digits keeps the clock of microseconds', () => {
  const microsSince2020 = () => 1_000 * (Date.now() - Date.UTC(2020, 0, 1))
  setClock('2027-01-01T00:00:00Z')
  const { snapshot } = raiseRevision(new EtcdStore().pieces(), microsSince2020())
  setClock('2027-01-02T00:00:00Z')
  expect(raiseRevision(snapshot, 'auto').revision).toBe(microsSince2020())
})

test('a backup that is restored twice after 2051 begins above the recoveries in between', () => {
  const backup = [...new EtcdStore().pieces()]
  setClock('2060-01-01T00:00:00Z')
  const { snapshot } = raiseRevision(backup, 'auto')
  setClock('2060-01-02T00:00:00Z')
  const recovered = raiseRevision(snapshot, 'auto')
  setClock('2060-01-03T00:00:00Z')
  expect(raiseRevision(backup, 'auto').revision).toBeGreaterThan(recovered.revision)
})
