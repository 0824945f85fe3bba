import { AsyncLocalStorage } from 'node:async_hooks'
import {
  getEnvironmentData,
  setEnvironmentData,
  Worker,
  type WorkerOptions,
} from 'node:worker_threads'
import { setCurrentJob } from '@quorate/protocols/define-protocol/registry'

interface JobFile {
  readonly realPath: string
  readonly version: string
  /** The real paths of this file, and of those of the user's source files that it imports. */
  readonly ownFiles: readonly string[]
}

/** What the threads of a job need to be watched. */
export interface JobWatch {
  /** The key of the global symbol that names a thread's probe. */
  readonly probeKey: string
  /** Memory that the threads share with the watchdog. */
  readonly state: Int32Array
  /** Replaces both default limits for one call. */
  readonly limitSeconds: number | undefined
}

/** The user's files that a job has loaded, under the names by which it was given them. */
interface JobCode {
  readonly files: Map<string, JobFile>
  /** The names of the files that are protocols. */
  readonly protocols: Set<string>
  /** Absent if no watchdog watches the job. */
  watch?: JobWatch
}

const inherited = 'quorate: code of the job'
const noCode = (): JobCode => ({ files: new Map(), protocols: new Set() })
/** A command or a thread does one job, whereas a user's program may do many at once. */
const ofThread = (getEnvironmentData(inherited) as JobCode | undefined) ?? noCode()
const ofJob = new AsyncLocalStorage<JobCode | undefined>()
const ofResult = new WeakMap<object, JobCode>()

export function jobCode(): JobCode {
  return ofJob.getStore() ?? ofThread
}

/** Runs a job in which the name of a protocol or workload keeps its meaning, whatever other jobs load. */
export async function withOwnCode<T extends object>(work: () => Promise<T>): Promise<T> {
  setCurrentJob(() => ofJob.getStore())
  const code = noCode()
  const result = await ofJob.run(code, work)
  ofResult.set(result, code)
  return result
}

/** Gives names the meaning that they had in the job with this result, or else the one outside any job. */
export function withCodeOf<T>(result: object | undefined, act: () => T): T {
  return ofJob.run(result && ofResult.get(result), act)
}

/** Starts a thread that has the current job's files. */
export function threadWithCode(file: URL, options: WorkerOptions): Worker {
  setEnvironmentData(inherited, jobCode())
  return new Worker(file, options)
}
