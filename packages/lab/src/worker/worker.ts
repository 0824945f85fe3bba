/**
 * The entry point of the lab's web worker. It starts with the simulator alone, and imports protocols and
 * tasks on demand.
 */
import { loadOptionalParts } from '@quorate/core/experiments'
import { errorText } from '../error-text.ts'
import type { WindowRequest } from './messages.ts'
import { RecordingService } from './recording-service.ts'
import type { TaskRequest } from './tasks.ts'

const service = new RecordingService()

self.addEventListener('message', ({ data }: MessageEvent<WindowRequest | TaskRequest>) => {
  if ('task' in data) void runTask(data)
  else void service.take(data)
})

async function runTask({ task, input }: TaskRequest): Promise<void> {
  try {
    const [{ tasks }] = await Promise.all([import('./tasks.ts'), loadOptionalParts()])
    self.postMessage({ result: await tasks[task](input as never) })
  } catch (error) {
    self.postMessage({ error: errorText(error) })
  }
}
