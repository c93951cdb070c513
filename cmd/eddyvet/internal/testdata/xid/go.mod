module github.com/rs/xid

go 1.27.0
