import { parentPort } from 'node:worker_threads'
import {
  type ExploredSubject,
  optionsOfSubject,
} from '@quorate/model-checker/counterexample/counterexample-replay'
import type { Tally } from '@quorate/model-checker/search/combined-result'
import { loadInheritedProtocols } from '@quorate/user-code/loader/user-protocol'
import { limited, type SearchLimits } from './search-limits.ts'
import type { SharedMemory } from './shared-work.ts'
import { ThreadSearch } from './thread-search.ts'

await loadInheritedProtocols()

/** The data that a thread receives when it joins a search. */
export interface ThreadTask {
  readonly thread: number
  readonly subject: ExploredSubject
  readonly limits: SearchLimits
  readonly memory: SharedMemory
}

parentPort?.once('message', ({ thread, subject, limits, memory }: ThreadTask) => {
  const search = new ThreadSearch(thread, limited(optionsOfSubject(subject), limits), memory).run()
  let slice = search.next()
  while (!slice.done) slice = search.next()
  parentPort?.postMessage(slice.value satisfies Tally)
})
