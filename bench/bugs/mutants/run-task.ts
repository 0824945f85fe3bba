import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { threadArguments } from '@quorate/user-code/threads/thread-arguments'
import type { Task, TaskResult } from './task.ts'

/** The `quorate` command has a compile cache too. Without one, each thread would strip the types of all sources. */
const env = {
  NODE_COMPILE_CACHE: join(import.meta.dirname, '../../../node_modules/.cache/node'),
  ...process.env,
}

/** Each task has a process of its own, so that none finds the code already optimized, and any can be killed. */
export function runTask(task: Task): Promise<TaskResult> {
  const program = join(import.meta.dirname, 'task-process.ts')
  const words = [...threadArguments(), program, JSON.stringify(task)]
  return new Promise((resolve) => {
    execFile(process.execPath, words, { env }, (error, stdout, stderr) => {
      if (stdout !== '') return resolve(JSON.parse(stdout))
      // V8 ends the process if a single allocation is too large.
      const isOutOfMemory = /out of memory|invalid (size|array length)/i.test(stderr)
      const because = isOutOfMemory ? 'out of memory' : stderr || `ended by ${error?.signal}`
      resolve({ kind: isOutOfMemory ? 'killed' : 'crashed', because, seconds: 0 })
    })
  })
}
