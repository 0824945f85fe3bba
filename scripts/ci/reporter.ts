/** The reporter of `npm test`: failures in full, the totals, and why tests were skipped. */
import {
  DefaultReporter,
  type TestCase,
  type TestModule,
  type TestSpecification,
} from 'vitest/node'
import { skipLines, skipsIn, type Test } from './skips.ts'

/** A terminal has Vitest's own live summary. A log gets a line at this interval. */
const progressIntervalMs = 60_000

export default class SummaryReporter extends DefaultReporter {
  #files = 0
  #finishedFiles = 0
  #progress: NodeJS.Timeout | undefined

  constructor() {
    super({ silent: 'passed-only' })
  }

  override onTestRunStart(specifications: readonly TestSpecification[]): void {
    super.onTestRunStart(specifications)
    this.#files = specifications.length
    if (this.isTTY) return
    this.#progress = setInterval(() => {
      process.stderr.write(`${this.#finishedFiles} of ${this.#files} test files have run\n`)
    }, progressIntervalMs).unref()
  }

  override onTestModuleEnd(module: TestModule): void {
    this.#finishedFiles++
    super.onTestModuleEnd(module)
  }

  protected override printTestModule(module: TestModule): void {
    if (module.state() === 'failed') super.printTestModule(module)
  }

  override onTestRunEnd(...args: Parameters<DefaultReporter['onTestRunEnd']>): void {
    clearInterval(this.#progress)
    super.onTestRunEnd(...args)
    const [modules] = args
    // A filter skips the other tests, and so does a file's failed hook.
    if (this.ctx.config.testNamePattern !== undefined) return
    const skips = modules
      .filter((module) => module.state() !== 'failed')
      .flatMap((module) => skipsIn(module.moduleId, [...module.children.allTests()].map(testOf)))
    for (const line of skipLines(skips)) this.log(line)
  }
}

function testOf(test: TestCase): Test {
  const ancestorTitles: string[] = []
  for (let suite = test.parent; suite.type === 'suite'; suite = suite.parent) {
    ancestorTitles.unshift(suite.name)
  }
  return { status: test.result().state, title: test.name, ancestorTitles }
}
