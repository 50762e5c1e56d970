module splitbrain

go 1.21
