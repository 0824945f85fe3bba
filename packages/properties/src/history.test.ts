import { describe, expect, it } from 'vitest'
import { checkHistory, HistoryError, HistoryRecorder } from './history.ts'

describe('the history recorder', () => {
  it('keeps completed and pending operations, and drops refused ones', () => {
    const recorder = new HistoryRecorder<string, number>()
    const first = recorder.call(0, 10, 'a')
    const second = recorder.call(1, 11, 'b')
    recorder.call(2, 12, 'c')
    recorder.refuse(second)
    recorder.return(first, 20, 1)
    expect(recorder.history()).toEqual([
      { client: 0, call: 10, return: 20, command: 'a', result: 1 },
      { client: 2, call: 12, return: undefined, command: 'c', result: undefined },
    ])
  })

  it('rejects a second completion of an operation', () => {
    const recorder = new HistoryRecorder<string, number>()
    const answered = recorder.call(0, 1, 'a')
    recorder.return(answered, 2, 1)
    expect(() => recorder.return(answered, 3, 1)).toThrow('operation 0 is not pending')
    const refused = recorder.call(0, 4, 'b')
    recorder.refuse(refused)
    expect(() => recorder.return(refused, 5, 1)).toThrow(HistoryError)
    expect(() => recorder.refuse(9)).toThrow(HistoryError)
  })
})

describe('the history check', () => {
  const operation = { client: 0, call: 1, return: 2, command: 'a', result: 1 }

  it('accepts equal timestamps', () => {
    expect(() => checkHistory([operation, { ...operation, call: 2 }])).not.toThrow()
  })

  it('rejects a return before the call, and times that are not numbers', () => {
    expect(() => checkHistory([operation, { ...operation, call: 3 }])).toThrow(
      'operation 1 returns at 2, before its call at 3',
    )
    expect(() => checkHistory([{ ...operation, call: Number.NaN }])).toThrow(HistoryError)
    expect(() => checkHistory([{ ...operation, return: Number.NaN }])).toThrow(HistoryError)
  })
})
