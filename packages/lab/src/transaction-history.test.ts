import { expect, test } from 'vitest'
import { historyFile } from './testing/sample-files.ts'
import { transactionHistoryAdvice } from './transaction-history.ts'

test.for([
  '{"process":0,"type":"ok","f":"txn","value":[["append",1,5],["r",2,null]]}',
  '[{:process 0, :type :invoke, :f :txn, :value [[:w :x 1]]}',
])('the lab names the command for a history of transactions: %s', (text) => {
  expect(transactionHistoryAdvice(text, 'h.edn')).toContain('quorate transactions h.edn')
})

test.for([historyFile, '{:process 0, :type :invoke, :f :cas, :value [1 2]}', 'no history'])(
  'any other text gets no such advice (%#)',
  (text) => expect(transactionHistoryAdvice(text, 'h.edn')).toBeUndefined(),
)
