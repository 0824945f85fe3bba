/** The whole database is one key of lin-kv, and a transaction replaces it by compare-and-set. */
import { KeyValueClient } from './key-value-client.ts'
import { on, plantedBug } from './node.ts'

type Step =
  | [f: 'append', key: number, element: number]
  | [f: 'r', key: number, list: number[] | null]
type Database = Record<number, number[]>

const bug = plantedBug('no-cas', 'cached-read')
const store = new KeyValueClient<Database>('lin-kv', {})
let cached: Database = {}

on<{ txn: Step[] }>('txn', async ({ txn }) => {
  let results: Step[] = []
  const execute = (before: Database): Database => {
    const database = { ...before }
    results = txn.map((step) => {
      const [f, key, element] = step
      if (f === 'r') return [f, key, database[key] ?? null]
      database[key] = [...(database[key] ?? []), element]
      return step
    })
    return database
  }
  if (bug === 'cached-read' && txn.every(([f]) => f === 'r')) execute(cached)
  else if (bug === 'no-cas') await store.overwrite('database', execute)
  else cached = await store.update('database', execute)
  return { txn: results }
})
