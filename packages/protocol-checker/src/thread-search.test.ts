import { optionsOfSubject } from '@quorate/model-checker/counterexample/counterexample-replay'
import { expect, test } from 'vitest'
import { SharedWork } from './shared-work.ts'
import { ThreadSearch } from './thread-search.ts'

test('no state is lost if its path is too long to share with another thread', () => {
  const memory = { ...SharedWork.create(2, 512, 4096, 2 ** 20), offers: new SharedArrayBuffer(4) }
  // A second thread that has nothing to do.
  new SharedWork(memory).join()
  const search = new ThreadSearch(
    0,
    optionsOfSubject({ protocol: 'abd-register', world: {} }),
    memory,
  ).run()
  let slice = search.next()
  while (!slice.done) slice = search.next()
  expect(slice.value).toMatchObject({ uniqueStates: 544, exhausted: true })
})
