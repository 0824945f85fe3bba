/** Stands for a database of another team, which is slow but does not fail. */
import { setTimeout as sleep } from 'node:timers/promises'
import { serveJson } from '../json-server.ts'

const insertMs = Number(process.env.INSERT_MS ?? 200)
const stored = new Set<number>()

serveJson(Number(process.env.PORT), {
  async insert({ ids }: { ids: number[] }) {
    await sleep(insertMs)
    for (const id of ids) stored.add(id)
  },
  list: () => [...stored],
})
