import { loadedFiles } from '@quorate/user-code/loader/user-protocol'
import type { Engine, ResultSink } from './engine.ts'
import { RunThreads } from './run-threads.ts'
import type { Task } from './task.ts'

/**
 * How long a thread works before it hands over its results. With short runs, a kill loses no more work
 * than this.
 */
const defaultChunkMs = 200
/** For a user's protocol, each chunk ends with reading V8's coverage, which takes about 10 ms. */
const coveredChunkMs = 800
const maxInChunk = 256

/** Runs the tasks in threads of this process, in chunks that take about as long, however short a run is. */
export class ThreadsEngine implements Engine {
  readonly #threads: RunThreads
  readonly #chunkMs = loadedFiles().length > 0 ? coveredChunkMs : defaultChunkMs
  /** The estimated duration of a task, from recent measurements. */
  #taskMs = this.#chunkMs

  constructor(count: number) {
    this.#threads = new RunThreads(count)
  }

  get workers(): string {
    return this.#threads.size === 1 ? '1 thread' : `${this.#threads.size} threads`
  }

  async perform(tasks: Iterator<Task>, sink: ResultSink, signal: AbortSignal): Promise<void> {
    const stop = () => void this.#threads.close()
    signal.addEventListener('abort', stop, { once: true })
    const work = async () => {
      for (let chunk = this.#chunk(tasks); chunk.length > 0; chunk = this.#chunk(tasks)) {
        const started = performance.now()
        const results = await this.#threads.perform(chunk)
        const durationMs = (performance.now() - started) / chunk.length
        this.#taskMs += (durationMs - this.#taskMs) / 2
        sink.keep(results)
      }
    }
    try {
      await Promise.all(Array.from({ length: this.#threads.size }, work))
    } catch (error) {
      if (!signal.aborted) throw error
    } finally {
      signal.removeEventListener('abort', stop)
    }
  }

  close(): Promise<void> {
    return this.#threads.close()
  }

  #chunk(tasks: Iterator<Task>): Task[] {
    const size = Math.min(maxInChunk, Math.max(1, Math.round(this.#chunkMs / this.#taskMs)))
    const chunk: Task[] = []
    while (chunk.length < size) {
      const next = tasks.next()
      if (next.done) break
      chunk.push(next.value)
    }
    return chunk
  }
}
