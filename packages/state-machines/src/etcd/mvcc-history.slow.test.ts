import { Random } from '@quorate/primitives/random'
import { scaled } from '@quorate/primitives/testing/scaled'
import { expect, test } from 'vitest'
import { joinPieces } from '../pieces.ts'
import type { KeyValue } from './messages.ts'
import { EtcdStore } from './store.ts'

type Plain = Pick<KeyValue, 'key' | 'modRevision' | 'value'>

const keys = Array.from({ length: 60 }, (_, number) => `key ${number}`)
const describeChange = (change: Plain | undefined) =>
  change &&
  `${change.key} at ${change.modRevision}: ${change.value.length}, ${change.value.slice(-9)}`

/** A store, and a plain list of all its changes as a model. In the list, an empty value is a deletion. */
class Both {
  readonly store = new EtcdStore()
  readonly all: Plain[] = []

  at(key: string, revision: number): Plain | undefined {
    const found = this.all.findLast((one) => one.key === key && one.modRevision <= revision)
    return found?.value ? found : undefined
  }

  change(key: string, value: string): void {
    const { history } = this.store
    if (!value && !this.at(key, history.revision)) return
    history.revision += 1
    history.add(key, value ? { value, lease: 0n } : undefined, history.revision)
    this.all.push({ key, value, modRevision: history.revision })
  }

  /** Some keys seldom change, so chunks are left nearly empty and are merged. */
  changeSome(random: Random): void {
    for (let left = random.below(2) ? 3 : 150; left > 0; left -= 1) {
      const key = keys[random.below(1 + random.below(keys.length))] as string
      const length = random.below(random.below(50) === 0 ? 100_000 : 4_000)
      this.change(key, random.below(5) === 0 ? '' : String(this.all.length).padStart(length))
    }
  }
}

const seeds = Array.from({ length: scaled(1) }, (_, i) => i + 1)

test.each(seeds)('many chunks agree with a plain list through compactions, seed %i', (seed) => {
  const random = new Random(seed)
  const both = new Both()
  const { store, all } = both
  let { history } = store
  const readable = () =>
    history.revision - random.below(history.revision - Math.max(0, history.compacted) + 1)
  for (let round = 0; round < 25; round += 1) {
    const [snapshot, pieces] = [store.snapshot(), store.pieces()]
    history.compact(readable())
    both.changeSome(random)
    const copy = new EtcdStore()
    copy.restore(snapshot)
    for (const other of [joinPieces([...pieces]), copy.snapshot()])
      expect(Buffer.compare(other, snapshot)).toBe(0)
    if (round % 6 === 5) store.restore(store.snapshot())
    history = store.history
    const { compacted } = history
    const revision = readable()
    for (const key of keys)
      expect(describeChange(history.at(key, revision))).toBe(describeChange(both.at(key, revision)))
    expect(Array.from(history.from(revision), describeChange)).toEqual(
      all.filter((one) => one.modRevision >= revision).map(describeChange),
    )
    expect(Array.from(history.kept(), describeChange)).toEqual(
      all
        .filter((one) => one.modRevision >= compacted || one === both.at(one.key, compacted))
        .map(describeChange),
    )
  }
  for (const key of keys) both.change(key, '')
  both.change('last', 'value')
  history.compact(history.revision)
  while (history.clear());
  expect(Array.from(history.latestFrom('', 'live or deleted'), ({ key }) => key)).toEqual(['last'])
  expect(history.bytes).toBeLessThan(200)
})
