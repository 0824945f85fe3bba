/** Each log is a list in lin-kv, and an offset is an index into it. */
import { KeyValueClient } from './key-value-client.ts'
import { on, plantedBug } from './node.ts'

type Offsets = Record<string, number>

const bug = plantedBug(
  'no-cas',
  'poll-after-offset',
  'poll-omits-last',
  'commit-on-send',
  'forgets-commits',
)
const logs = new KeyValueClient<number[]>('lin-kv', [])
const commits = new KeyValueClient('lin-kv', 0)

function commit(key: string, offset: number): Promise<number> {
  return commits.update(`commit ${key}`, (committed) => Math.max(committed, offset))
}

on<{ key: string; msg: number }>('send', async ({ key, msg }) => {
  const append = (log: number[]) => [...log, msg]
  const log = await (bug === 'no-cas' ? logs.overwrite(key, append) : logs.update(key, append))
  if (bug === 'commit-on-send') await commit(key, log.length - 1)
  return { offset: log.length - 1 }
})

on<{ offsets: Offsets }>('poll', async ({ offsets }) => {
  const msgs: Record<string, number[][]> = {}
  for (const [key, offset] of Object.entries(offsets)) {
    const entries = (await logs.read(key)).map((msg, index) => [index, msg])
    const start = bug === 'poll-after-offset' ? offset + 1 : offset
    msgs[key] = entries.slice(start, bug === 'poll-omits-last' ? -1 : undefined)
  }
  return { msgs }
})

on<{ offsets: Offsets }>('commit_offsets', async ({ offsets }) => {
  if (bug === 'forgets-commits') return
  for (const [key, offset] of Object.entries(offsets)) await commit(key, offset)
})

on<{ keys: string[] }>('list_committed_offsets', async ({ keys }) => {
  const offsets: Offsets = {}
  for (const key of keys) offsets[key] = await commits.read(`commit ${key}`)
  return { offsets }
})
