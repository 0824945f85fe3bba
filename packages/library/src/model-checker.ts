/** What `import ... from 'quorate/model-checker'` gives in a checkout. */
export * from '@quorate/model-checker'
