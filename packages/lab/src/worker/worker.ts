/**
 * The entry point of the lab's web worker. It starts with the simulator and the checkers, and imports protocols and
 * tasks on demand.
 */
import { errorText } from '../error-text.ts'
import type { WindowRequest } from './messages.ts'
import { RecordingService } from './recording-service.ts'
import type { TaskRequest } from './tasks.ts'
import { received, type TokenMessage } from './worker-token.ts'

const service = new RecordingService()

self.addEventListener(
  'message',
  ({ data }: MessageEvent<WindowRequest | TaskRequest | TokenMessage>) => {
    if ('pageToken' in data) received.pageToken = data.pageToken
    else if ('task' in data) void runTask(data)
    else void service.take(data)
  },
)

async function runTask({ task, input }: TaskRequest): Promise<void> {
  try {
    const { tasks } = await import('./tasks.ts')
    self.postMessage({ result: await tasks[task](input as never) })
  } catch (error) {
    self.postMessage({ error: errorText(error) })
  }
}
