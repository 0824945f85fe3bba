import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** Short files that run for minutes. */
const longRunning =
  /\/(install|system-model|conformance\/(protocols|declared-model))\.slow\.test\.ts$/

/** In a fresh clone, Vitest starts large files first. A long test that starts late leaves a core idle at the end. */
export class LongRunningFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => (longRunning.test(moduleId) ? 0 : 1)
    return (await super.sort(files)).toSorted((left, right) => rank(left) - rank(right))
  }
}
