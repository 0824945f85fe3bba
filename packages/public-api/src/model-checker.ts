export * from '@quorate/model-checker'
