import { useEffect, useState } from 'preact/hooks'
import { errorText } from '../error-text.ts'
import { doTask, type TaskInput, type TaskResult } from '../state/workers.ts'
import type { Tasks } from '../worker/tasks.ts'

/** Runs a task, and cancels it on unmount. The result and the error are undefined until it finishes. */
export function useTask<Task extends keyof Tasks>(task: Task, input: TaskInput<Task>) {
  const [state, setState] = useState<{ result?: TaskResult<Task>; error?: string }>({})
  useEffect(() => {
    const controller = new AbortController()
    doTask(task, input, controller.signal).then(
      (result) => setState({ result }),
      (error) => setState({ error: errorText(error) }),
    )
    return () => controller.abort()
  }, [task, input])
  return state
}
