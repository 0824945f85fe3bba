/** Keeps all jobs in one JSON file. */
import { existsSync, readFileSync } from 'node:fs'
import { open, rename } from 'node:fs/promises'
import { hasMistake } from '../catalog.ts'
import { createMutex } from '../mutex.ts'
import { syncDirectory } from '../sync-directory.ts'
import type { Job } from './job.ts'

const name = 'jobs.json'
const exclusively = createMutex()

export function loadJobs(): Job[] {
  return existsSync(name) ? JSON.parse(readFileSync(name, 'utf8')) : []
}

export function saveJobs(jobs: readonly Job[]): Promise<void> {
  return hasMistake('concurrent-saves') ? replaceFile(jobs) : exclusively(() => replaceFile(jobs))
}

async function replaceFile(jobs: readonly Job[]): Promise<void> {
  const target = hasMistake('overwrite') ? name : `${name}.tmp`
  const file = await open(target, 'w')
  await file.writeFile(JSON.stringify(jobs))
  await file.sync()
  await file.close()
  if (target !== name) await rename(target, name)
  await syncDirectory()
}
