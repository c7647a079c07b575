export { isPrivatePage, itemsOfPage, type PageItem, type Topic, topicsOfPage } from './items.ts'
