import type { Tasks } from '../worker/tasks.ts'
import type { TokenMessage } from '../worker/worker-token.ts'
import { pageToken } from './page-token.ts'

export type TaskInput<Task extends keyof Tasks> = Parameters<Tasks[Task]>[0]
export type TaskResult<Task extends keyof Tasks> = Awaited<ReturnType<Tasks[Task]>>

export function startWorker(onError: (message: string) => void): Worker {
  const worker = new Worker(new URL('../worker/worker.ts', import.meta.url), { type: 'module' })
  worker.onerror = ({ message }) => onError(message || 'the simulator could not be loaded')
  worker.postMessage({ pageToken } satisfies TokenMessage)
  return worker
}

/** Runs a task in a new worker. If it is aborted, the promise never settles. */
export function doTask<Task extends keyof Tasks>(
  task: Task,
  input: TaskInput<Task>,
  signal: AbortSignal,
): Promise<TaskResult<Task>> {
  return new Promise((resolve, reject) => {
    if (signal.aborted) return
    const worker = startWorker((message) => reject(new Error(message)))
    signal.addEventListener('abort', () => worker.terminate())
    worker.onmessage = ({ data }) => {
      worker.terminate()
      if ('error' in data) reject(new Error(data.error))
      else resolve(data.result)
    }
    worker.postMessage({ task, input })
  })
}
